import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/alerts', label: 'Open' },
  { href: '/alerts/silences', label: 'Silences' },
  { href: '/alerts/routing', label: 'Routing' },
  { href: '/alerts/channels', label: 'Channels' },
];

/** @param openHref the active tab of a page that has none of its own */
export function AlertTabs(props: { readonly openHref?: string }) {
  return <PageTabs label="Alerts" tabs={TABS} {...props} />;
}
