import type { ReactElement } from 'react';
import { PageHeader } from '@/app/_components/ui/page-header';
import { requireUser } from '@/app/_lib/current-user';
import { MetricTabs } from '../dashboards/_components/metric-tabs';
import { DiskList } from './_components/disk-list';

export const metadata = { title: 'Disks' };

export default async function DisksPage(): Promise<ReactElement> {
  await requireUser('/disks');
  return (
    <>
      <PageHeader title="Metrics" />
      <MetricTabs />
      <DiskList />
    </>
  );
}
