import { notFound } from 'next/navigation';
import { cache } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { isMissing } from '@/app/_lib/is-missing';
import { serverApi } from '@/app/_lib/server-api';
import { RuleView } from './_components/rule-view';

interface RulePageProps {
  readonly params: Promise<{ rules: string; rule: string }>;
}

/** Cached per request, so the metadata and the page share one query. */
const loadRule = cache(async (rules: string, rule: string) => {
  const user = await requireUser(`/compliance/${rules}/${rule}`);
  const api = await serverApi();
  const input = { rules: decodeURIComponent(rules), rule: decodeURIComponent(rule) };
  const first = await api.compliance.rule(input).catch((error: unknown) => {
    if (isMissing(error)) notFound();
    throw error;
  });
  return { user, first };
});

export async function generateMetadata({ params }: RulePageProps) {
  const { rules, rule } = await params;
  const { first } = await loadRule(rules, rule);
  return { title: first.title ?? first.rule };
}

export default async function RulePage({ params }: RulePageProps) {
  const { rules, rule } = await params;
  const { user, first } = await loadRule(rules, rule);
  const mayWaive = user.role !== 'viewer';
  const mayEnforce = mayWaive && user.grants.includes('enforce');
  return <RuleView first={first} mayWaive={mayWaive} mayEnforce={mayEnforce} />;
}
