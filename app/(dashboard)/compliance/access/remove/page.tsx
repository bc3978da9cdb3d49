import { redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { PermissionNotice } from '@/app/_components/missing-permission';
import { RolloutNotice } from '@/app/_components/rollout-notice';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { namesAccount } from '@/common/compliance/access/personal-key';
import { NeedsRole } from '../../../settings/_components/needs-role';
import { keyRows, loginsOf } from '../_components/prepare-access';
import { ACCESS_TRAIL } from '../_components/trail';
import { RemovalForm } from './_components/removal-form';

export const metadata = { title: 'Remove access' };

interface RemovePageProps {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function RemoveAccessPage({
  searchParams,
}: RemovePageProps): Promise<ReactElement> {
  const user = await requireUser('/compliance/access');
  if (user.role !== 'admin') return <NeedsRole needed="admin" own={user.role} />;
  const params = await searchParams;
  const [account, key] = [params.account, params.key].map(
    (value) => [value].flat()[0] || undefined,
  );
  if (account === undefined && key === undefined) redirect('/compliance/access');
  const api = await serverApi();
  const keys = keyRows(loginsOf(await api.hostAccess.inventory())).filter(
    ({ fingerprint, uses }) => fingerprint === key || uses.some((use) => use.account === account),
  );
  const isUnlisted = key !== undefined && !keys.some(({ fingerprint }) => fingerprint === key);
  const offered = isUnlisted
    ? [...keys, { fingerprint: key, type: '', comments: [], uses: [] }]
    : keys;
  const selected = offered.filter(
    ({ fingerprint, comments }) =>
      fingerprint === key || comments.some((comment) => account && namesAccount(comment, account)),
  );
  return (
    <>
      <PageHeader
        title={
          account === undefined ? 'Remove access of an SSH key' : `Remove access of ${account}`
        }
        trail={ACCESS_TRAIL}
        note="Deploys enforced rules to all Linux nodes, including those that join later."
      />
      <PermissionNotice grant="enforce" action="Removing access" />
      <RolloutNotice subject="A removal" />
      <RemovalForm
        account={account}
        keys={offered}
        selected={selected.map((one) => one.fingerprint)}
      />
    </>
  );
}
