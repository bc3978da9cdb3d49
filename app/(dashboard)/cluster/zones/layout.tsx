import type { ReactElement, ReactNode } from 'react';
import { PageHeader } from '@/app/_components/ui/page-header';
import { TopologyTabs } from '../_components/topology-tabs';

export default function ZonesLayout({ children }: { children: ReactNode }): ReactElement {
  return (
    <>
      <PageHeader title="Zones" />
      <TopologyTabs />
      {children}
    </>
  );
}
