import { notFound } from 'next/navigation';
import { cache } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { PendingRule } from './_components/pending-rule';
import { RuleView } from './_components/rule-view';

interface RulePageProps {
  readonly params: Promise<{ rules: string; rule: string }>;
}

/** Cached per request, so the metadata and the page share one query. */
const loadRule = cache(async (rules: string, rule: string) => {
  const user = await requireUser(`/compliance/${rules}/${rule}`);
  const api = await serverApi();
  const input = { rules: decodeURIComponent(rules), rule: decodeURIComponent(rule) };
  const first = await api.compliance.rule(input).catch(nullIfMissing);
  const isSaved = async (): Promise<boolean> =>
    user.role !== 'viewer' && (await api.packs.ruleSource(input).catch(nullIfMissing)) !== null;
  if (first === null && !(await isSaved())) notFound();
  return { user, first, input };
});

function nullIfMissing(error: unknown): null {
  if (isMissing(error)) return null;
  throw error;
}

export async function generateMetadata({ params }: RulePageProps) {
  const { rules, rule } = await params;
  const { first, input } = await loadRule(rules, rule);
  return { title: first?.title ?? input.rule };
}

export default async function RulePage({ params }: RulePageProps) {
  const { rules, rule } = await params;
  const { user, first, input } = await loadRule(rules, rule);
  if (first === null) return <PendingRule reference={input} />;
  const mayWaive = user.role !== 'viewer';
  const mayEnforce = mayWaive && user.grants.includes('enforce');
  return <RuleView first={first} mayWaive={mayWaive} mayEnforce={mayEnforce} />;
}
