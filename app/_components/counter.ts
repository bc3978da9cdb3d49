import type { HealthCount } from '@/common/alerting/problem-summary';
import { formatCount } from '@/common/base/format';
import { type HealthLabel, labelOf, lookOf, needsAttention } from '@/common/base/health';

type LabelCount = ReturnType<typeof lookOf> & { label: HealthLabel; count: number };

/** Merges the states of each handling. */
export function byLabel(counts: readonly HealthCount[]): LabelCount[] {
  const labels = new Map<HealthLabel, LabelCount>();
  for (const one of counts) {
    const label = labelOf(one);
    const before = labels.get(label) ?? { ...lookOf(one), label, count: 0 };
    labels.set(label, { ...before, count: before.count + one.count });
  }
  return [...labels.values()];
}

function countText({ label, count, word }: LabelCount): string {
  const isPluralVerb = label === 'needs-setup' && count !== 1;
  return `${formatCount(count)} ${isPluralVerb ? 'need set-up' : word.toLowerCase()}`;
}

/** How every counter and badge presents a section. */
export function counterOf(counts: readonly HealthCount[]) {
  const sum = (some: readonly HealthCount[]) => some.reduce((all, { count }) => all + count, 0);
  const listed = (some: readonly HealthCount[]) => byLabel(some).map(countText);
  const unhandled = counts.filter(needsAttention);
  const handled = counts.filter(({ handling }) => handling !== null);
  const pending = counts.filter(({ state }) => state === 'pending');
  const settled = counts.filter(({ state }) => state !== 'pending');
  const first = settled[0] ?? pending[0];
  const attention = sum(unhandled);
  const verb = attention === 1 ? 'needs attention' : 'need attention';
  return {
    attention,
    verb,
    /** Without revoked nodes, and without checks that are pending until they are known to apply. */
    total: sum(settled.filter(({ state }) => state !== 'revoked')),
    /** Undefined if there is nothing to count. Zero is OK only if there are results behind it. */
    look: first && lookOf(first),
    /** `2 critical, 1 silenced` */
    text: listed([...unhandled, ...handled, ...pending]).join(', '),
    /** `2 need attention, 1 silenced` */
    summary: [`${formatCount(attention)} ${verb}`, ...listed(handled)].join(', '),
  };
}
