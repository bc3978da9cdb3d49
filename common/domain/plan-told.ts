import { z } from 'zod';
import { COMPLIANCE_STATES } from './compliance';
import { TOLD_TEXT_LENGTH } from './compliance-told';
import { machineText } from './text';

/** Of a longer diff the beginning is told. */
export const TOLD_DIFF_LENGTH = 8_192;

/** A change as it leaves its node. */
export const toldChange = z.object({
  /** `write /etc/motd`. */
  text: machineText(TOLD_TEXT_LENGTH),
  /** Empty for what is no text of a file, and for one that is private. */
  diff: machineText(TOLD_DIFF_LENGTH),
  /** Not everybody on the node may read its text: the diff stays there. */
  isPrivate: z.boolean(),
});

export type ToldChange = z.infer<typeof toldChange>;

/** What a file of rules would change on its node, rule by rule, with why it would not. */
export const toldPlan = z.array(
  z.object({
    name: machineText(200, 1),
    state: z.enum(COMPLIANCE_STATES),
    reason: machineText(TOLD_TEXT_LENGTH),
    planned: z.array(
      toldChange.extend({
        /** Why it would not be made now; empty where it would. */
        refusal: machineText(TOLD_TEXT_LENGTH),
      }),
    ),
  }),
);

export type ToldPlan = z.infer<typeof toldPlan>;

/** How the rules of a file stood after it ran because somebody asked for it. */
export const enforcedRules = z.array(
  z.object({
    name: machineText(200, 1),
    state: z.enum(COMPLIANCE_STATES),
    reason: machineText(TOLD_TEXT_LENGTH),
  }),
);

export type EnforcedRules = z.infer<typeof enforcedRules>;
