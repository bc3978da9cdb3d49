import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/text';
import { COMPLIANCE_STATES } from '@/common/compliance/compliance';

const name = machineText(400);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).max(500);

/** A check with another result than now; `absent` where it is not there, or not for the node. */
const previewedCheck = z.object({
  check: name,
  before: z.enum([...RESULT_STATES, 'absent']),
  after: z.enum([...RESULT_STATES, 'absent']),
  output: machineText(500),
});

/** A rule, or a file that is generated, that would stand otherwise or change something else. */
const previewedRule = z.object({
  rules: name,
  rule: name,
  before: z.enum([...COMPLIANCE_STATES, 'absent']),
  after: z.enum([...COMPLIANCE_STATES, 'absent']),
  reason: machineText(1_000),
  changes: list(
    z.object({
      /** `write /etc/motd`. */
      text: name,
      /** Empty unless the file is world-readable. */
      diff: machineText(8_000),
      /** Why the change would be blocked; otherwise empty. */
      refusal: machineText(1_000),
    }),
  ),
});

/** What a draft would change on a node, as its agent finds it on its present data. */
export const packPreview = z.object({
  /** Errors for which the node would reject the draft. */
  faults: list(machineText(2_000)),
  checks: list(previewedCheck),
  rules: list(previewedRule),
  /** Effects that cannot be predicted, with reasons. */
  unknown: list(machineText(1_000)),
});

export type PackPreview = z.infer<typeof packPreview>;
export type PreviewedCheck = z.infer<typeof previewedCheck>;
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
}

/** Whether a node that knows all of it would stay as it is. */
export function isNoChange({ faults, checks, rules, unknown }: PackPreview): boolean {
  return [faults, checks, rules, unknown].every(({ length }) => length === 0);
}
