import type { ComplianceReport, RuleEvent } from '@/common/domain/compliance';
import {
  type RuleEventTold,
  type RulesCard,
  type RuleTold,
  TOLD_DIFFERENCES_MAX,
  TOLD_TEXT_LENGTH,
} from '@/common/domain/compliance-told';
import { DOCUMENT_LENGTH_MAX } from '@/common/domain/node-document';
import type { CompiledRules } from '../compliance/compiled-rules';

/** A file of rules and how this machine stands with it, to be told. */
export function rulesCardOf(
  { id, pack, level, path, mode, intervalMs, rules, ...report }: ComplianceReport,
  compiled: Pick<CompiledRules, 'rules'>,
): RulesCard {
  return fitting({
    ...{ id, pack, level, path, mode, intervalMs, summary: report.summary.slice(0, 512) },
    rules: compiled.rules.map(({ definition: { name, why }, type, version }) => {
      const found = rules.find((rule) => rule.name === name);
      return {
        ...{ name, why, type: type.name, version },
        state: found?.state ?? 'pending',
        sinceMs: found?.sinceMs ?? report.sinceMs,
        reason: cut(found?.reason ?? ''),
        differences: (found?.differences ?? []).slice(0, TOLD_DIFFERENCES_MAX).map((each) => {
          return { what: cut(each.what), expected: cut(each.expected), found: cut(each.found) };
        }),
      };
    }),
  });
}

/** Of a file that is too large for a document each `why` goes, then evidence. */
function fitting(card: RulesCard): RulesCard {
  let told = card;
  for (const count of [TOLD_DIFFERENCES_MAX, 1, 0]) {
    if (JSON.stringify(told).length <= DOCUMENT_LENGTH_MAX) break;
    told = { ...card, rules: card.rules.map((rule) => shortened(rule, count)) };
  }
  return told;
}

function shortened(rule: RuleTold, count: number): RuleTold {
  const differences = rule.differences.slice(0, count);
  // Without any evidence it would read as one that is kept.
  const isBare = count === 0 && rule.differences.length > 0 && rule.reason === '';
  return { ...rule, why: '', differences, reason: isBare ? 'see its node' : rule.reason };
}

export function ruleEventTold({ text, changes, ...event }: RuleEvent): RuleEventTold {
  return { ...event, text: cut(text), changes: changes.slice(0, 64) };
}

function cut(text: string): string {
  return text.length <= TOLD_TEXT_LENGTH ? text : `${text.slice(0, TOLD_TEXT_LENGTH - 1)}…`;
}
