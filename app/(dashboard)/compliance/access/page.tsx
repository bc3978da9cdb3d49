import type { ReactElement } from 'react';
import { requireUser } from '@/app/_lib/current-user';
import { NeedsRole } from '../../settings/_components/needs-role';
import { AccessView } from './_components/access-view';

export const metadata = { title: 'Access' };

export default async function AccessPage(): Promise<ReactElement> {
  const user = await requireUser('/compliance/access');
  if (user.role !== 'admin') return <NeedsRole needed="admin" own={user.role} />;
  return <AccessView />;
}
