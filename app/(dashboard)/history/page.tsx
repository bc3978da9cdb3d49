import { GitCompareArrows } from 'lucide-react';
import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { CompareView } from './_components/compare-view';
import { HistoryPanel } from './_components/history-panel';
import { PastComplianceButton } from './_components/past-compliance-button';

export const metadata = { title: 'History' };

export default async function FleetHistoryPage({ searchParams }: PageProps<'/history'>) {
  const params = await searchParams;
  const query = new URLSearchParams(
    Object.entries(params).map(([name, value]) => [name, `${value}`]),
  );
  await requireUser(query.size === 0 ? '/history' : `/history?${query}`);
  if (params.view === 'compare') return <CompareView params={params} />;
  return (
    <>
      <PageHeader
        title="History"
        actions={
          <>
            <PastComplianceButton label="Past compliance" />
            <ButtonLink href="/history?view=compare" icon={GitCompareArrows}>
              Compare
            </ButtonLink>
          </>
        }
      />
      <HistoryPanel searchParams={params} />
    </>
  );
}
