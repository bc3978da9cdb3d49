import { requireUser } from '@/app/_lib/current-user';
import { HistoryPanel } from '../../../history/_components/history-panel';
import { findNode } from '../find-node';

export const metadata = { title: 'History' };

export default async function NodeHistoryPage(props: PageProps<'/nodes/[nodeId]/history'>) {
  const { nodeId } = await props.params;
  await requireUser(`/nodes/${nodeId}/history`);
  const { id } = await findNode(nodeId);
  return <HistoryPanel nodeId={id} searchParams={await props.searchParams} />;
}
