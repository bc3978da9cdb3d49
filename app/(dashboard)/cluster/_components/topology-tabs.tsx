'use client';
import type { ReactNode } from 'react';
import { type PageTab, PageTabs } from '@/app/_components/ui/page-tabs';
import { useMayEdit } from '@/app/_lib/role';

const TABS: readonly PageTab[] = [
  { href: '/cluster/topology', label: 'Topology' },
  { href: '/cluster/zones', label: 'Zones' },
];

/** Viewers cannot open Zones, so they get no tabs. */
export function TopologyTabs(): ReactNode {
  return useMayEdit() && <PageTabs label="Topology and zones" tabs={TABS} />;
}
