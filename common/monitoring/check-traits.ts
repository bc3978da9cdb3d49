import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';

export const REASON_CODE_FORM = /^[a-z][a-z0-9-]{0,63}$/;

/** The facts behind a result that is not OK, for decisions that must not depend on its wording. */
export const resultCodes = z.object({
  /** Such as `timeout`, from the check's `reason_code`. */
  reasonCode: machineText(64, 1).exactOptional(),
  /** For an unknown result: the collector whose data is missing. */
  failedCollector: machineText(128, 1).exactOptional(),
});

export type ResultCodes = Readonly<z.infer<typeof resultCodes>>;

/** Copies the codes out of a larger object. */
export function pickResultCodes(source: ResultCodes | null): ResultCodes {
  const { reasonCode, failedCollector } = source ?? {};
  return { ...(reasonCode && { reasonCode }), ...(failedCollector && { failedCollector }) };
}

export const ITEM_KINDS = ['unit', 'container', 'collector', 'rule', 'agent-problem'] as const;
export const PATCH_ACTIONS = ['update', 'restart', 'reboot'] as const;
/** Why the probes of a service fail: HTTP 5xx, no timely HTTP response on its own node, or a closed port. */
export const PROBE_REASONS = ['http-error', 'http-timeout', 'not-listening'] as const;
export const EXPLANATIONS_MAX = 20;

/** Another check of the node whose problem is the cause of this one's. */
const explanationRule = z.object({
  check: machineText(200, 1),
  /** Only while the cause is critical. */
  isCritical: z.boolean().exactOptional(),
  isSameItem: z.boolean().exactOptional(),
  causeReason: machineText(64, 1).exactOptional(),
  /** The reason code of this check's own result. */
  reason: machineText(64, 1).exactOptional(),
});

export type ExplanationRule = z.infer<typeof explanationRule>;

/** What a check's results mean, as declared by its file and its pack. */
export const checkTraits = z.object({
  /** What has failed when one of its items fails. */
  itemKind: z.enum(ITEM_KINDS).exactOptional(),
  /** Its output says what it is about, so a notification omits the check's ID. */
  namesSubject: z.boolean().exactOptional(),
  /** False if its problems do not stop a rollout or a patch run. Default: true. */
  gatesChanges: z.boolean().exactOptional(),
  /** It applies only at times, so it may stop applying during a patch run. */
  isIntermittent: z.boolean().exactOptional(),
  /** It compares a value with its past, so it notices a fault later than other checks. */
  isDelayed: z.boolean().exactOptional(),
  /** The step of a patch run that ends its warning. */
  resolvedBy: z.enum(PATCH_ACTIONS).exactOptional(),
  /** For the availability check of a pack's service: the pack. */
  service: machineText(64, 1).exactOptional(),
  /** The agent remembers that service until an operator forgets it. */
  canForget: z.boolean().exactOptional(),
  /** The systemd units that fail together with it. */
  units: z.array(machineText(129, 1)).max(32).readonly().exactOptional(),
  explainedBy: z.array(explanationRule).max(EXPLANATIONS_MAX).readonly().exactOptional(),
  /** Its problem is the cause of other checks' unknown results with these reason codes. */
  explainsUnknown: z.array(machineText(64, 1)).max(EXPLANATIONS_MAX).readonly().exactOptional(),
  /** Its problem is the cause of failed probes of the node's services, with these reason codes. */
  explainsProbes: z.array(machineText(64, 1)).max(EXPLANATIONS_MAX).readonly().exactOptional(),
});

export type CheckTraits = Readonly<z.infer<typeof checkTraits>>;

/** The service that an operator can forget while this check is critical. */
export function forgettableService(traits: CheckTraits | undefined): string | undefined {
  return traits?.canForget ? traits.service : undefined;
}
