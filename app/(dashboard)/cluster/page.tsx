import type { ReactElement } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { mayActAs } from '@/common/admin/user';
import { ClusterView } from './_components/cluster-view';

export const metadata = { title: 'Cluster' };

/** The key-value store can be read from other nodes by name. */
const NODES_OFFERED = 50;

export default async function ClusterPage(): Promise<ReactElement> {
  const user = await requireUser('/cluster');
  const api = await serverApi();
  const [zones, topology, generators, { rows }] = await Promise.all([
    api.zones.list(),
    api.membership.topology(),
    api.compliance.generators(),
    api.nodes.list({ pageSize: NODES_OFFERED, sort: 'age', agentsOnly: true }),
  ]);
  return (
    <ClusterView
      first={{ zones, topology, generators }}
      nodes={rows}
      isAdmin={user.role === 'admin'}
      mayWriteKeys={mayActAs(user, 'operator') && user.grants.includes('enforce')}
    />
  );
}
