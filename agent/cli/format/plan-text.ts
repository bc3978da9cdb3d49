import {
  differenceText,
  type PlannedChange,
  type PlannedRule,
} from '@/common/compliance/compliance';
import type { Output } from '../output';

/** Prints the planned changes with their diffs. */
export function printPlan(plan: readonly PlannedRule[], out: Output): void {
  const open = plan.filter(({ planned, state }) => planned.length > 0 || state === 'drifted');
  for (const rule of open) print(rule, out);
  const unknown = plan.filter(
    (rule) => !open.includes(rule) && ['pending', 'unknown', 'error'].includes(rule.state),
  );
  for (const { rules, name, reason } of unknown)
    out.line(`${rules}: ${name}: not evaluated: ${reason}`);
  if (open.length + unknown.length === 0) out.line('no changes');
}

function print(
  { rules, name, title, planned, reason, differences, fix }: PlannedRule,
  out: Output,
): void {
  out.line(out.paint('bold', `${rules}: ${title ?? name}`));
  for (const difference of differences) out.line(`  ${differenceText(difference)}`);
  if (planned.length === 0)
    out.line(`  requires manual remediation${reason === '' ? '' : `: ${reason}`}`);
  for (const change of planned) printChange(change, out);
  const ways = {
    'To fix it yourself, run as root': fix?.command,
    'To let the agent fix it': fix?.allowCommand,
  };
  // Not indented, because a quoted argument can span lines.
  for (const [title, command] of Object.entries(ways).filter(([, text]) => text)) {
    out.line(out.paint('dim', `  ${title}:`));
    for (const line of command?.split('\n') ?? []) out.line(line);
  }
}

export function printChange({ text, diff, refusal }: PlannedChange, out: Output): void {
  out.line(`  ${text}${refusal === '' ? '' : out.paint('yellow', ` (blocked: ${refusal})`)}`);
  if (diff === '') return;
  for (const line of diff.split('\n')) {
    const paint = { '+': 'green', '-': 'red' }[line[0] ?? ''] as 'green' | 'red' | undefined;
    out.line(`    ${paint === undefined ? line : out.paint(paint, line)}`);
  }
}
