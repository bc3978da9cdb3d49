import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/nodes', label: 'All nodes' },
  { href: '/nodes/groups', label: 'Groups' },
  { href: '/nodes/inventory', label: 'Inventory' },
];

/** Tabs for the fleet views. */
export function FleetTabs() {
  return <PageTabs label="Nodes" tabs={TABS} />;
}
