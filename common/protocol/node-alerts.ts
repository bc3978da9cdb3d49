import { z } from 'zod';
import { acknowledgeRequest, incidentId } from '@/common/alerting/alert-query';
import { machineText } from '@/common/base/machine-text';

/** A node silences itself for a week at most. */
export const NODE_SILENCE_MS_MAX = 7 * 86_400_000;

const silenceFields = {
  kind: z.enum(['silence', 'maintenance']),
  reason: machineText(512, 1),
  durationMs: z
    .number()
    .int()
    .min(60_000)
    .max(NODE_SILENCE_MS_MAX, 'a node can silence itself for at most one week'),
};

/** Alert requests from a host's local users, limited to that node. */
export const nodeAlertRequest = z.discriminatedUnion('ask', [
  /** Returns open incidents as `IncidentRow[]`. */
  z.strictObject({ ask: z.literal('incidents') }),
  /** Returns the last 50 resolved incidents as `IncidentRow[]`. */
  z.strictObject({ ask: z.literal('history') }),
  /** Returns the active silences that this node created, as `SilenceRow[]`. */
  z.strictObject({ ask: z.literal('silences') }),
  /** `NodeMaintenance`, or null. */
  z.strictObject({ ask: z.literal('maintenance') }),
  /** `{ id }` */
  z.strictObject({ ask: z.literal('silence'), ...silenceFields }),
  /** Expires one or all of the node's own silences. Returns the count as `{ ended }`. */
  z.strictObject({ ask: z.literal('unsilence'), id: machineText(64, 1).optional() }),
  /**
   * Acknowledges an incident that affects only this node and returns `{ id }`. Agents handle this
   * while the server is offline; the server requires a user.
   */
  acknowledgeRequest.extend({ ask: z.literal('acknowledge') }),
  /** Removes an acknowledgement and returns `{ id }`. */
  z.strictObject({ ask: z.literal('unacknowledge'), id: incidentId }),
]);

export type NodeAlertRequest = z.infer<typeof nodeAlertRequest>;

/**
 * A silence created without a server, and its remaining time. The node reports it, or a peer does
 * if the node is down. The response is `{ id }`.
 */
const reportedSilence = z.strictObject({
  ask: z.literal('take-silence'),
  nodeId: machineText(64, 1),
  /** The same ID from every reporter. */
  id: z.uuid(),
  ...silenceFields,
});

export type ForwardedSilence = z.infer<typeof reportedSilence>;

/** Alert requests from an agent or its local users. */
export const agentAlertRequest = z.discriminatedUnion('ask', [
  ...nodeAlertRequest.options,
  reportedSilence,
]);

export type AgentAlertRequest = z.infer<typeof agentAlertRequest>;
