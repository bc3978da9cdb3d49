import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/alerts', label: 'Open' },
  { href: '/alerts/silences', label: 'Silences and maintenance' },
  { href: '/alerts/history', label: 'History' },
  { href: '/alerts/noise', label: 'Noise' },
];

/** Tabs for open alerts, silences, history and noise. */
export function AlertTabs() {
  return <PageTabs label="Alerts" tabs={TABS} />;
}
