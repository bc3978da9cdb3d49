import {
  COMPLIANCE_STATES,
  type ComplianceReport,
  type ComplianceState,
  type RuleResult,
  ruleNote,
  stateLabel,
} from '@/common/compliance/compliance';
import type { Output, Paint } from '../output';

/** A symbol and label for each state, so that colour is never the only indicator. */
const MARKS: Record<ComplianceState, { readonly shape: string; readonly paint: Paint }> = {
  error: { shape: '▲', paint: 'red' },
  drifted: { shape: '◆', paint: 'red' },
  unknown: { shape: '?', paint: 'yellow' },
  fixed: { shape: '◇', paint: 'yellow' },
  pending: { shape: '◌', paint: 'cyan' },
  compliant: { shape: '●', paint: 'green' },
  'not-eligible': { shape: '○', paint: 'dim' },
};

export function ruleStateText(state: ComplianceState, out: Output): string {
  const { shape, paint } = MARKS[state];
  return out.paint(paint, `${shape} ${stateLabel(state)}`);
}

/** States that need attention or are unknown. */
const OPEN_STATES: readonly ComplianceState[] = ['error', 'drifted', 'unknown'];

export function isOpen({ state }: Pick<RuleResult, 'state'>): boolean {
  return OPEN_STATES.includes(state);
}

function ruleLabel({ name, title = name, mode }: RuleResult): string {
  if (mode === undefined) return title;
  return `${title} (${mode === 'enforce' ? 'enforced' : 'audit only'})`;
}

const DIFFERENCES_MAX = 5;

/** A rule with `for_each` can have hundreds of differences. */
function shortNote({ differences, reason }: RuleResult): string {
  const hidden = differences.length - DIFFERENCES_MAX;
  const count = hidden > 0 ? `and ${hidden} more` : '';
  const shown = ruleNote({ differences: differences.slice(0, DIFFERENCES_MAX), reason: count });
  return [shown, reason].filter((text) => text !== '').join('; ');
}

/**
 * Prints rules grouped by file.
 * @param all include rules that need no attention
 */
export function printRules(reports: readonly ComplianceReport[], out: Output, all: boolean): void {
  const order = (state: ComplianceState) => COMPLIANCE_STATES.indexOf(state);
  const sorted = [...reports].sort(
    (left, right) => order(left.state) - order(right.state) || left.id.localeCompare(right.id),
  );
  for (const { id, state, mode, summary, rules } of sorted) {
    const enforced = mode === 'enforce' ? ' (enforced)' : '';
    out.line(`${ruleStateText(state, out)} ${out.paint('bold', id)}${enforced}: ${summary}`);
    for (const rule of rules.filter((each) => all || isOpen(each) || isNoteworthy(each))) {
      const note = shortNote(rule);
      out.line(
        `    ${ruleStateText(rule.state, out)} ${ruleLabel(rule)}${note === '' ? '' : `: ${note}`}`,
      );
    }
  }
}

/** A compliant rule has a reason only if part of it is not applied. */
function isNoteworthy({ state, reason }: RuleResult): boolean {
  return state === 'fixed' || (state === 'compliant' && reason !== '');
}

/** `◆ 1 failing  ● 22 compliant` */
export function ruleCountsText(reports: readonly ComplianceReport[], out: Output): string {
  const rules = reports.flatMap((report) => report.rules);
  const parts = COMPLIANCE_STATES.flatMap((state) => {
    const count = rules.filter((rule) => rule.state === state).length;
    const { shape, paint } = MARKS[state];
    return count === 0 ? [] : [out.paint(paint, `${shape} ${count} ${stateLabel(state)}`)];
  });
  return parts.length === 0 ? 'no rules' : parts.join('  ');
}
