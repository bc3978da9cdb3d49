import type { PlannedChange, PlannedRule } from '@/common/compliance/compliance';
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

function print({ rules, name, title, planned, reason }: PlannedRule, out: Output): void {
  out.line(out.paint('bold', `${rules}: ${title ?? name}`));
  if (planned.length === 0)
    out.line(`  requires manual remediation${reason === '' ? '' : `: ${reason}`}`);
  for (const change of planned) printChange(change, out);
}

export function printChange({ text, diff, refusal }: PlannedChange, out: Output): void {
  out.line(`  ${text}${refusal === '' ? '' : out.paint('yellow', ` (blocked: ${refusal})`)}`);
  if (diff === '') return;
  for (const line of diff.split('\n')) {
    const paint = { '+': 'green', '-': 'red' }[line[0] ?? ''] as 'green' | 'red' | undefined;
    out.line(`    ${paint === undefined ? line : out.paint(paint, line)}`);
  }
}
