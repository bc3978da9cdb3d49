import { redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { NeedsRole } from '../../../settings/_components/needs-role';
import { ACCESS_TRAIL } from '../_components/trail';
import { RemovalCard } from './_components/removal-card';

export const metadata = { title: 'Removal status' };

const REMOVALS = '/compliance/access?view=removals';

interface StatusPageProps {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function RemovalStatusPage({
  searchParams,
}: StatusPageProps): Promise<ReactElement> {
  const user = await requireUser(REMOVALS);
  if (user.role !== 'admin') return <NeedsRole needed="admin" own={user.role} />;
  const ids = [...new Set([(await searchParams).rules ?? []].flat())];
  if (ids.length === 0) redirect(REMOVALS);
  return (
    <>
      <PageHeader
        title="Removal status"
        trail={ACCESS_TRAIL}
        note="A node confirms once it has checked its own files and found the access gone."
        actions={<ButtonLink href={REMOVALS}>All removals</ButtonLink>}
      />
      <PermissionNotice grant="enforce" action="Ending a removal" />
      {ids.map((rules) => (
        <RemovalCard key={rules} rules={rules} />
      ))}
    </>
  );
}
