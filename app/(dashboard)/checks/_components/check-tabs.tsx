import type { ReactElement } from 'react';
import { PageTabs } from '@/app/_components/ui/page-tabs';

const TABS = [
  { href: '/checks', label: 'Checks' },
  { href: '/monitors', label: 'Monitors' },
];

export function CheckTabs(): ReactElement {
  return <PageTabs label="Checks and monitors" tabs={TABS} />;
}
