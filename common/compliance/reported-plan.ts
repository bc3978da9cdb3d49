import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { COMPLIANCE_STATES } from './compliance';
import { REPORTED_TEXT_LENGTH } from './reported-rules';

/** Longer diffs are truncated. */
export const REPORTED_DIFF_LENGTH = 8_192;

/** A change as reported by its node. */
export const reportedChange = z.object({
  /** `write /etc/motd`. */
  text: machineText(REPORTED_TEXT_LENGTH),
  /** Empty for private files and for changes other than file content. */
  diff: machineText(REPORTED_DIFF_LENGTH),
  /** The file is not world-readable, so its diff stays on the node. */
  isPrivate: z.boolean(),
  /** Of a world-readable generated file that has not changed since. */
  content: machineText(REPORTED_DIFF_LENGTH).exactOptional(),
});

export type ReportedChange = z.infer<typeof reportedChange>;

/** A rule file's planned changes by rule, with any blocking reasons. */
export const reportedPlan = z.array(
  z.object({
    name: machineText(200, 1),
    title: machineText(200, 1).exactOptional(),
    state: z.enum(COMPLIANCE_STATES),
    reason: machineText(REPORTED_TEXT_LENGTH),
    /** See `RuleFix`. Agents of version 0.1.0 omit it, and a private or long command is empty. */
    fix: z
      .object({
        command: machineText(REPORTED_DIFF_LENGTH),
        refusal: machineText(REPORTED_TEXT_LENGTH),
        allowCommand: machineText(REPORTED_DIFF_LENGTH),
      })
      .exactOptional(),
    planned: z.array(
      reportedChange.extend({
        /** Why the change would be blocked; otherwise empty. */
        refusal: machineText(REPORTED_TEXT_LENGTH),
      }),
    ),
  }),
);

export type ReportedPlan = z.infer<typeof reportedPlan>;

/** A file's rule status after a manual run. */
export const enforcedRules = z.array(
  z.object({
    name: machineText(200, 1),
    title: machineText(200, 1).exactOptional(),
    state: z.enum(COMPLIANCE_STATES),
    reason: machineText(REPORTED_TEXT_LENGTH),
  }),
);

export type EnforcedRules = z.infer<typeof enforcedRules>;
