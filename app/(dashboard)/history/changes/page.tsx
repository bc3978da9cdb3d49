import { GitCompareArrows } from 'lucide-react';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { pastMoment } from '@/app/_lib/past-moment';
import { serverApi } from '@/app/_lib/server-api';
import { serverNowMs } from '@/app/_lib/server-now';
import { DAY_MS } from '@/common/base/duration';
import { ChangedNodes } from '../_components/changed-nodes';
import { SpanButton } from '../_components/span-button';

export const metadata = { title: 'Changes' };

export default async function ChangesPage({ searchParams }: PageProps<'/history/changes'>) {
  await requireUser('/history/changes');
  const { from, to } = await searchParams;
  const nowMs = serverNowMs();
  const toMs = pastMoment(to, nowMs);
  const fromMs = Math.min(pastMoment(from, nowMs) ?? nowMs - DAY_MS, toMs ?? nowMs);
  const api = await serverApi();
  const changes = await api.history.changes({ fromMs, ...(toMs === undefined ? {} : { toMs }) });
  const isIncomplete = changes.sinceMs === null || changes.sinceMs > fromMs;
  return (
    <>
      <PageHeader
        title="Changes"
        trail={[{ href: '/history', label: 'Timeline' }]}
        note={
          <>
            between <ExactTime atMs={fromMs} /> and{' '}
            {toMs === undefined ? 'now' : <ExactTime atMs={toMs} />}
          </>
        }
        actions={<SpanButton fromMs={fromMs} toMs={toMs ?? nowMs} />}
      />
      {changes.nodes.length > 0 ? (
        <ChangedNodes changes={changes} isUpToNow={toMs === undefined} />
      ) : (
        <Card flush title="Nodes">
          <EmptyState
            icon={GitCompareArrows}
            title={isIncomplete ? 'Not enough history' : 'No differences'}
          >
            {isIncomplete
              ? 'History does not cover the whole period. Snapshots are recorded every minute, starting with a node’s first report.'
              : 'Node states, groups, rules, packages, parameters and facts are identical in both snapshots.'}
          </EmptyState>
        </Card>
      )}
    </>
  );
}
