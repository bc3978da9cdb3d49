import type { PlannedChange, PlannedRule } from '@/common/domain/compliance';
import type { Output } from './output';

/** What would be changed, each with its diff. */
export function printPlan(plan: readonly PlannedRule[], out: Output): void {
  const open = plan.filter(({ planned, state }) => planned.length > 0 || state === 'drifted');
  for (const rule of open) print(rule, out);
  if (open.length === 0) out.line('nothing would be changed');
}

function print({ rules, name, planned, reason }: PlannedRule, out: Output): void {
  out.line(out.paint('bold', `${rules}: ${name}`));
  if (planned.length === 0)
    out.line(`  nothing here mends it${reason === '' ? '' : `: ${reason}`}`);
  for (const change of planned) printChange(change, out);
}

export function printChange({ text, diff, refusal }: PlannedChange, out: Output): void {
  out.line(`  ${text}${refusal === '' ? '' : out.paint('yellow', ` (not made: ${refusal})`)}`);
  if (diff === '') return;
  for (const line of diff.split('\n')) {
    const paint = { '+': 'green', '-': 'red' }[line[0] ?? ''] as 'green' | 'red' | undefined;
    out.line(`    ${paint === undefined ? line : out.paint(paint, line)}`);
  }
}
