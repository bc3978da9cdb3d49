import type { SearchParams } from 'nuqs/server';
import { createLoader } from 'nuqs/server';
import { VitalStates } from '@/app/_components/vital-meter';
import { requireUser } from '@/app/_lib/current-user';
import { pastMoment } from '@/app/_lib/past-moment';
import { serverApi } from '@/app/_lib/server-api';
import { serverNowMs } from '@/app/_lib/server-now';
import { HistoryFrame } from '../_components/history/history-frame';
import { HistoryNodeTable } from '../_components/history/history-node-table';
import { NodeList } from './_components/node-list';
import { nodeParams, nodeQueryOf } from './_components/node-params';

const readParams = createLoader(nodeParams);

export const metadata = { title: 'Nodes' };

interface NodesPageProps {
  readonly searchParams: Promise<SearchParams>;
}

export default async function NodesPage({ searchParams }: NodesPageProps) {
  const user = await requireUser('/nodes');
  const api = await serverApi();
  const atMs = pastMoment((await searchParams).at, serverNowMs());
  if (atMs !== undefined) {
    const { nodes, sinceMs } = await api.history.fleet({ atMs });
    const { page } = await readParams(searchParams);
    return (
      <HistoryFrame
        title="Nodes"
        path="/nodes"
        atMs={atMs}
        sinceMs={sinceMs}
        isKnown={nodes.length > 0}
      >
        <HistoryNodeTable title="All nodes" nodes={nodes} atMs={atMs} page={page + 1} />
      </HistoryFrame>
    );
  }
  const query = nodeQueryOf(await readParams(searchParams));
  const first = await api.nodes.list(query);
  return (
    <VitalStates>
      <NodeList first={first} firstQuery={query} mayAdd={user.role === 'admin'} />
    </VitalStates>
  );
}
