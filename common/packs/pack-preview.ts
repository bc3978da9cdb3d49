import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { COMPLIANCE_STATES } from '@/common/compliance/compliance';
import type { DeletedRules } from './deleted-rules';
import { sshLockout } from './ssh-lockout';

const name = machineText(400);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).max(500);

/** A check whose result would change. `absent` means nonexistent or inapplicable. */
const previewedCheck = z.object({
  check: name,
  before: z.enum([...RESULT_STATES, 'absent']),
  after: z.enum([...RESULT_STATES, 'absent']),
  output: machineText(500),
});

/** A detector whose definition or parameters would change. */
const previewedDetector = z.object({
  detector: name,
  /** `unknown` if it inspects the host, which a preview may not. `absent` if it is removed. */
  result: z.enum(['matched', 'not-matched', 'error', 'unknown', 'absent']),
  groups: list(name),
  /** The groups that it would no longer assign. */
  formerGroups: list(name),
  reason: machineText(1_000),
});

/** A rule or generator whose status or planned changes would differ. */
const previewedRule = z.object({
  rules: name,
  rule: name,
  title: name.exactOptional(),
  isGenerator: z.boolean().exactOptional(),
  /** For an enforced rule that the host does not allow: the command that does. */
  allowCommand: machineText(8_000).exactOptional(),
  /** The rule files whose removal of access takes precedence over it, now or with the draft. */
  overriddenBy: list(name).exactOptional(),
  before: z.enum([...COMPLIANCE_STATES, 'absent']),
  after: z.enum([...COMPLIANCE_STATES, 'absent']),
  reason: machineText(1_000),
  changes: list(
    z.object({
      /** `write /etc/motd`. */
      text: name,
      /** Empty unless the file is world-readable. */
      diff: machineText(8_000),
      /** For a generator with a diff: what its template renders. */
      rendered: machineText(8_000).exactOptional(),
      /** Why the change would be blocked; otherwise empty. */
      refusal: machineText(1_000),
    }),
  ),
});

/** A draft's effect on a node, evaluated by its agent on current data. */
export const packPreview = z.object({
  /** Errors for which the node would reject the draft. */
  faults: list(machineText(2_000)),
  /** Absent if none changes, or if the agent is too old to preview detectors. */
  detectors: list(previewedDetector).exactOptional(),
  checks: list(previewedCheck),
  rules: list(previewedRule),
  sshLockout: sshLockout.exactOptional(),
  /** Effects that cannot be predicted, with reasons. */
  unknown: list(machineText(1_000)),
});

export type PackPreview = z.infer<typeof packPreview>;
export type PreviewedCheck = z.infer<typeof previewedCheck>;
export type PreviewedDetector = z.infer<typeof previewedDetector>;
export type PreviewedRule = z.infer<typeof previewedRule>;

interface PreviewedNode {
  readonly nodeId: string;
  readonly name: string;
}

/** What a draft would change in the fleet. */
export interface FleetPreview {
  /** Nodes grouped by identical result, largest group first. */
  readonly answers: readonly {
    readonly nodes: readonly PreviewedNode[];
    readonly preview: PackPreview;
  }[];
  /** Nodes that did not respond. */
  readonly silent: readonly (PreviewedNode & { readonly reason: string })[];
  /** Errors for which the server would reject the push. */
  readonly faults: readonly string[];
  /** Errors that are already deployed, and do not block it. */
  readonly storedFaults: readonly string[];
  /** Doubtful input that a push would accept. */
  readonly warnings: readonly string[];
  /** Absent unless the draft deletes an enforced rule that leaves something. */
  readonly deletedRules?: readonly DeletedRules[];
}

/** Whether the preview is complete and shows no change. */
export function isNoChange(preview: PackPreview): boolean {
  const { faults, detectors = [], checks, rules, unknown } = preview;
  return [faults, detectors, checks, rules, unknown].every(({ length }) => length === 0);
}
