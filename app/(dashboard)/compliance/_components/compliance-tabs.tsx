import type { ReactElement } from 'react';
import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/compliance', label: 'Rules' },
  { href: '/compliance/waivers', label: 'Waivers' },
];
const ADMIN_TABS = [...TABS, { href: '/compliance/access', label: 'Access' }];

export function ComplianceTabs({ isAdmin }: { readonly isAdmin: boolean }): ReactElement {
  return (
    <div className="print:hidden">
      <PageTabs label="Compliance" tabs={isAdmin ? ADMIN_TABS : TABS} />
    </div>
  );
}
