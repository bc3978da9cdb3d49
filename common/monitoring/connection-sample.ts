import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { portNumber } from '@/common/base/pack-service';

export const SAMPLE_LIMITS = {
  /** In each list of a query. */
  ports: 1_024,
  /** In each direction. */
  flows: 256,
  sourcePorts: 8,
  addresses: 64,
} as const;

/** Linux lists a closed connection for 60 seconds, and its timers may be a few seconds late. */
export const CLOSED_VISIBLE_MS = 70_000;

const ports = z.array(portNumber).max(SAMPLE_LIMITS.ports);
const address = machineText(45, 2);

/** Selects the TCP connections that a node returns. */
export const connectionQuery = z.strictObject({
  /** The ports of all services. */
  remotePorts: ports,
  /** The ports of the node's own services. */
  localPorts: ports,
  /** The source ports of connections from the node that other nodes have listed. */
  sourcePorts: ports,
});

export type ConnectionQuery = z.infer<typeof connectionQuery>;

/** The connections from one address to one socket. IPv4-mapped addresses are given as IPv4. */
const flow = z.object({
  source: address,
  /** Of a few of the connections. */
  sourcePorts: z.array(portNumber).max(SAMPLE_LIMITS.sourcePorts),
  address,
  port: portNumber,
});

export type Flow = z.infer<typeof flow>;

const flows = z.array(flow).max(SAMPLE_LIMITS.flows);

/** Part of a node's TCP connections, without those that its agent opened. */
export const connectionSample = z.object({
  outgoing: flows,
  incoming: flows,
  /** The addresses of its interfaces. */
  addresses: z.array(address).max(SAMPLE_LIMITS.addresses),
  /** The query's source ports that the agent itself used. */
  agentPorts: ports,
  /** How long the agent has recorded its source ports. Older connections may also be its own. */
  recordedMs: z.number().min(0),
});

export type ConnectionSample = z.infer<typeof connectionSample>;
