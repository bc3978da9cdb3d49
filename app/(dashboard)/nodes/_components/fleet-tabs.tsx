import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/nodes', label: 'All nodes' },
  { href: '/nodes/groups', label: 'Groups' },
  { href: '/nodes/inventory', label: 'Inventory' },
  { href: '/updates', label: 'Updates' },
  { href: '/exec', label: 'Run a command' },
  { href: '/lab', label: 'Lab' },
];

/** Tabs for the fleet views. */
export function FleetTabs() {
  return <PageTabs label="Nodes" tabs={TABS} />;
}
