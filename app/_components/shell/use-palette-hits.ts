'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import {
  Activity,
  Bell,
  Boxes,
  ChartLine,
  CircleCheck,
  ClipboardCheck,
  type LucideIcon,
  Package,
  Server,
  Sigma,
  Tag,
} from 'lucide-react';
import { useTRPC } from '@/app/_lib/trpc';
import type { SearchHit, SearchKind } from '@/common/admin/search';
import { SEARCH_KINDS } from '@/common/admin/search';
import { formatPlural } from '@/common/base/format';
import { findAll } from '@/common/base/fuzzy';
import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import { isInUse } from '@/common/metrics/dashboard-view';
import type { PaletteGroup, PaletteItem } from './palette-item';

const QUERY_LENGTH_MAX = 128;

interface KindShown {
  readonly group: PaletteGroup;
  readonly icon: LucideIcon;
  readonly href: (key: string) => string;
}

const KINDS: Readonly<Record<SearchKind, KindShown>> = {
  node: { group: 'Nodes', icon: Server, href: (id) => `/nodes/${id}` },
  check: {
    group: 'Checks',
    icon: CircleCheck,
    href: (id) => `/checks/${encodeURIComponent(id)}`,
  },
  group: {
    group: 'Groups',
    icon: Tag,
    href: (name) => `/nodes/groups/${encodeURIComponent(name)}`,
  },
  role: {
    group: 'Services',
    icon: Boxes,
    href: (id) => `/cluster/services/${encodeURIComponent(id)}`,
  },
  monitor: {
    group: 'Monitors',
    icon: Activity,
    href: (name) => `/monitors/${encodeURIComponent(name)}`,
  },
  alert: { group: 'Alerts', icon: Bell, href: (id) => `/alerts/${id}` },
  'metric-rule': {
    group: 'Metric rules',
    icon: Sigma,
    href: (name) => `/checks/rules?q=${encodeURIComponent(name)}`,
  },
  'compliance-rule': {
    group: 'Compliance rules',
    icon: ClipboardCheck,
    href: (key) => `/compliance/${encodeURIComponent(key).replace('%20', '/')}`,
  },
  pack: {
    group: 'Packs',
    icon: Package,
    href: (name) => `/packs/${encodeURIComponent(name)}`,
  },
};

/** Server search results, which cover resources beyond this page. */
export function usePaletteHits(query: string, go: (href: string) => void): readonly PaletteItem[] {
  const trpc = useTRPC();
  const { data, isPlaceholderData } = useQuery(
    trpc.search.find.queryOptions(
      { query: query.slice(0, QUERY_LENGTH_MAX), kinds: [...SEARCH_KINDS] },
      {
        enabled: query !== '',
        placeholderData: keepPreviousData,
        gcTime: 0,
        refetchInterval: REPORT_INTERVAL_MS,
        // Typing makes the previous request obsolete.
        trpc: { abortOnUnmount: true },
      },
    ),
  );
  const listed = useQuery(trpc.dashboards.list.queryOptions()).data?.dashboards ?? [];
  if (query === '' || data === undefined) return [];
  const dashboards = listed.filter(isInUse).map(
    ({ id, title }): PaletteItem => ({
      key: `dashboard ${id}`,
      group: 'Dashboards',
      icon: ChartLine,
      label: title,
      run: () => go(`/dashboards/${id}`),
    }),
  );
  return [
    ...data.map((hit) => itemOf(hit, go)),
    ...findAll(dashboards, query),
    ...(isPlaceholderData ? [] : [inventoryItem(query, go), metricsItem(query, go)]),
  ];
}

function itemOf(hit: SearchHit, go: (href: string) => void): PaletteItem {
  const { group, icon, href } = KINDS[hit.kind];
  return {
    key: `${hit.kind} ${hit.key}`,
    group,
    icon,
    label: hit.label,
    note: hit.note,
    ...(hit.kind === 'node' && { nodeId: hit.key }),
    // Every node has every built-in pack, used or not.
    ...(hit.nodeCount === null || hit.kind === 'pack'
      ? {}
      : { count: formatPlural(hit.nodeCount, 'node') }),
    run: () => go(href(hit.key)),
  };
}

/** Searching every node's packages is too slow for each keystroke, so this opens the inventory. */
function inventoryItem(query: string, go: (href: string) => void): PaletteItem {
  const kind = /^\d+$/.test(query) ? 'ports' : 'packages';
  return {
    key: 'inventory',
    group: 'Search elsewhere',
    icon: Package,
    label: `Search ${kind} for`,
    note: query,
    run: () => go(`/nodes/inventory?${new URLSearchParams({ kind, q: query })}`),
  };
}

function metricsItem(query: string, go: (href: string) => void): PaletteItem {
  return {
    key: 'metrics',
    group: 'Search elsewhere',
    icon: ChartLine,
    label: 'Search metrics for',
    note: query,
    run: () => go(`/dashboards/explore?${new URLSearchParams({ q: query })}`),
  };
}
