import { z } from 'zod';
import { acknowledgeRequest, incidentId } from '@/common/alerting/alert-query';
import { machineText } from '@/common/base/text';

/** A node silences itself for a week at most. */
export const NODE_SILENCE_MS_MAX = 7 * 86_400_000;

const wish = {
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
  /** `IncidentRow[]` of what is open. */
  z.strictObject({ ask: z.literal('incidents') }),
  /** `IncidentRow[]` of what is over, the last 50. */
  z.strictObject({ ask: z.literal('history') }),
  /** `SilenceRow[]` that it made itself, and that hold. */
  z.strictObject({ ask: z.literal('silences') }),
  /** `NodeMaintenance`, or null. */
  z.strictObject({ ask: z.literal('maintenance') }),
  /** `{ id }` */
  z.strictObject({ ask: z.literal('silence'), ...wish }),
  /** `{ ended }`: how many. Of those that it made itself, one or all. */
  z.strictObject({ ask: z.literal('unsilence'), id: machineText(64, 1).optional() }),
  /** `{ id }`: takes an incident of this node alone. Agents do so while their server is away, which asks for a person. */
  acknowledgeRequest.extend({ ask: z.literal('acknowledge') }),
  /** `{ id }`: gives it back. */
  z.strictObject({ ask: z.literal('unacknowledge'), id: incidentId }),
]);

export type NodeAlertRequest = z.infer<typeof nodeAlertRequest>;

/**
 * A silence created without a server, and its remaining time. The node reports it, or a peer does
 * if the node is down. The response is `{ id }`.
 */
const handedSilence = z.strictObject({
  ask: z.literal('take-silence'),
  nodeId: machineText(64, 1),
  /** The same ID from every reporter. */
  id: z.uuid(),
  ...wish,
});

export type ForwardedSilence = z.infer<typeof handedSilence>;

/** Alert requests from an agent or its local users. */
export const agentAlertRequest = z.discriminatedUnion('ask', [
  ...nodeAlertRequest.options,
  handedSilence,
]);

export type AgentAlertRequest = z.infer<typeof agentAlertRequest>;
