import type { ReactElement } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import { LockView } from '../_components/locks/lock-view';

export const metadata = { title: 'Locks' };

export default async function LocksPage(): Promise<ReactElement> {
  await requireUser('/cluster/locks');
  const { nodes } = await (await serverApi()).membership.topology();
  const zones = new Set(nodes.map(({ zone }) => zone || DEFAULT_ZONE));
  return <LockView zones={[...zones].sort()} />;
}
