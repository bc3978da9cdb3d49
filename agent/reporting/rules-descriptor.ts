import type { CompiledRules } from '@/agent/compliance/definitions/compiled-rules';
import type {
  ComplianceMode,
  ComplianceReport,
  RuleEvent,
  RuleResult,
} from '@/common/compliance/compliance';
import {
  REPORTED_DIFFERENCES_MAX,
  REPORTED_TEXT_LENGTH,
  type ReportedRule,
  type ReportedRuleEvent,
  type RulesDescriptor,
} from '@/common/compliance/reported-rules';
import { DOCUMENT_LENGTH_MAX } from '@/common/protocol/node-document';

/** A rule file and its status on this host, for reporting. */
export function rulesDescriptorOf(
  { id, pack, level, path, mode, intervalMs, rules, ...report }: ComplianceReport,
  compiled: Pick<CompiledRules, 'rules' | 'services'>,
  modeOf?: (rule: string) => ComplianceMode | undefined,
): RulesDescriptor {
  return fitting({
    id,
    pack,
    level,
    path,
    mode,
    intervalMs,
    summary: report.summary.slice(0, 512),
    ...(compiled.services?.size && { services: [...compiled.services].sort() }),
    rules: compiled.rules.map(({ definition: { name, title, why }, type, version, target }) => {
      const found = rules.find((rule) => rule.name === name);
      // A rule that has not run yet has no result.
      const own = found?.mode ?? modeOf?.(name) ?? mode;
      return {
        name,
        ...(title && { title }),
        ...(own !== mode && { mode: own }),
        ...(found?.secrets && { secrets: [...found.secrets] }),
        ...(target && { target: cut(target) }),
        why,
        type: type.name,
        version,
        state: found?.state ?? 'pending',
        ...(found && isDependent(found) && { isDependent: true as const }),
        sinceMs: found?.sinceMs ?? report.sinceMs,
        reason: cut(found?.reason ?? ''),
        differences: (found?.differences ?? []).slice(0, REPORTED_DIFFERENCES_MAX).map((each) => {
          return { what: cut(each.what), expected: cut(each.expected), found: cut(each.found) };
        }),
      };
    }),
  });
}

/** In its first minute, an agent keeps the error of a rule that has begun to wait for a value. */
function isDependent({ state, hold }: RuleResult): boolean {
  return state === 'error' && (hold === 'dependency' || hold === 'unknown');
}

/** If the descriptor is too large for a document, drops each `why`, then the evidence. */
function fitting(descriptor: RulesDescriptor): RulesDescriptor {
  let reported = descriptor;
  for (const count of [REPORTED_DIFFERENCES_MAX, 1, 0]) {
    if (JSON.stringify(reported).length <= DOCUMENT_LENGTH_MAX) break;
    reported = { ...descriptor, rules: descriptor.rules.map((rule) => shortened(rule, count)) };
  }
  return reported;
}

function shortened({ title, ...rule }: ReportedRule, count: number): ReportedRule {
  const differences = rule.differences.slice(0, count);
  // Without any evidence, the rule would look compliant.
  const isBare = count === 0 && rule.differences.length > 0 && rule.reason === '';
  return {
    ...rule,
    ...(count > 0 && title && { title }),
    why: '',
    differences,
    reason: isBare ? 'see the node for details' : rule.reason,
  };
}

export function toReportedRuleEvent({
  text,
  changes,
  title: _title,
  remediated: _remediated,
  ...event
}: RuleEvent): ReportedRuleEvent {
  return { ...event, text: cut(text), changes: changes.slice(0, 64) };
}

function cut(text: string): string {
  return text.length <= REPORTED_TEXT_LENGTH ? text : `${text.slice(0, REPORTED_TEXT_LENGTH - 1)}…`;
}
