import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { mayActAs } from '@/common/admin/user';
import { KvView } from '../_components/keys/kv-view';

export const metadata = { title: 'Keys' };

/** Other nodes can be searched by name. */
const NODES_OFFERED = 50;

export default async function KvPage() {
  const user = await requireUser('/cluster/keys');
  const api = await serverApi();
  const { rows } = await api.nodes.list({ pageSize: NODES_OFFERED, sort: 'age', agentsOnly: true });
  const mayWrite = mayActAs(user, 'operator') && user.grants.includes('enforce');
  return <KvView nodes={rows} mayWrite={mayWrite} />;
}
