import { z } from 'zod';
import { line } from '@/common/base/definition-schema';
import { unitNames } from '@/common/base/pack-service';
import { coerceBoolean } from '@/common/base/typed-values';
import {
  type CheckTraits,
  EXPLANATIONS_MAX,
  type ExplanationRule,
  ITEM_KINDS,
  PATCH_ACTIONS,
  PROBE_REASONS,
  REASON_CODE_FORM,
} from './check-traits';

const CODE_EXPECTED = 'expected a reason code such as timeout';
const flag = z.preprocess(coerceBoolean, z.boolean()).optional();
const code = z.string().regex(REASON_CODE_FORM, CODE_EXPECTED);

const explanation = z.strictObject({
  check: z
    .string()
    .max(200)
    .regex(/^[a-z][a-z0-9-]*\.\S+$/, 'expected a check with its pack, such as nginx.answers'),
  critical: flag,
  same_item: flag,
  cause_reason: code.optional(),
  reason: code.optional(),
});

/** The keys of a check file that say what its results mean. */
export const meaningKeys = z.object({
  traits: z
    .strictObject({
      item_kind: z.enum(ITEM_KINDS).optional(),
      names_subject: flag,
      gates_changes: flag,
      intermittent: flag,
      resolved_by: z.enum(PATCH_ACTIONS).optional(),
      units: unitNames.optional(),
      explains_unknown: z.array(code).max(EXPLANATIONS_MAX).optional(),
      explains_probes: z.array(z.enum(PROBE_REASONS)).max(PROBE_REASONS.length).optional(),
    })
    .optional(),
  explained_by: z.array(explanation).max(EXPLANATIONS_MAX).optional(),
  reason_code: line
    .refine((text) => text.includes('{{') || REASON_CODE_FORM.test(text), CODE_EXPECTED)
    .optional(),
});

type MeaningKeys = z.output<typeof meaningKeys>;

/** @param inherited from the file that this one overrides, for whatever it does not declare */
export function readTraits(own: MeaningKeys, inherited: MeaningKeys): CheckTraits {
  const traits = { ...inherited.traits, ...own.traits };
  return withoutUndefined({
    itemKind: traits.item_kind,
    namesSubject: traits.names_subject,
    gatesChanges: traits.gates_changes,
    isIntermittent: traits.intermittent,
    resolvedBy: traits.resolved_by,
    units: traits.units,
    explainsUnknown: traits.explains_unknown,
    explainsProbes: traits.explains_probes,
    explainedBy: (own.explained_by ?? inherited.explained_by)?.map(readExplanation),
  });
}

function readExplanation(written: z.output<typeof explanation>): ExplanationRule {
  const { check, critical, same_item, cause_reason, reason } = written;
  const conditions = { isCritical: critical, isSameItem: same_item, causeReason: cause_reason };
  return { check, ...withoutUndefined({ ...conditions, reason }) };
}

type Defined<Fields> = { [Key in keyof Fields]?: Exclude<Fields[Key], undefined> };

function withoutUndefined<Fields extends object>(fields: Fields): Defined<Fields> {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Defined<Fields>;
}
