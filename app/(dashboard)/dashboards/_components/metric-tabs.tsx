import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/dashboards', label: 'Dashboards' },
  { href: '/dashboards/explore', label: 'Explore metrics' },
  { href: '/disks', label: 'Disks' },
];

export function MetricTabs() {
  return <PageTabs label="Metrics" tabs={TABS} />;
}
