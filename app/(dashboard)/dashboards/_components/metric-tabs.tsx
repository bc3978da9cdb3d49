import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/dashboards', label: 'All dashboards' },
  { href: '/dashboards/explore', label: 'Explore metrics' },
];

export function MetricTabs() {
  return <PageTabs label="Dashboards" tabs={TABS} />;
}
