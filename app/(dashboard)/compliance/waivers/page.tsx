import type { ReactElement } from 'react';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { serverApi } from '@/app/_lib/server-api';
import { ComplianceTabs } from '../_components/compliance-tabs';
import { ExportButton } from '../_components/export-button';
import { FleetWaivers } from './_components/fleet-waivers';

export const metadata = { title: 'Waivers' };

export default async function WaiversPage(): Promise<ReactElement> {
  const user = await requireUser('/compliance/waivers');
  const api = await serverApi();
  return (
    <>
      <PageHeader
        title="Waivers"
        note="Waived rules are still audited, but are neither scored nor enforced."
        actions={<ExportButton />}
      />
      <ComplianceTabs isAdmin={user.role === 'admin'} />
      <FleetWaivers first={await api.compliance.waivers()} />
    </>
  );
}
