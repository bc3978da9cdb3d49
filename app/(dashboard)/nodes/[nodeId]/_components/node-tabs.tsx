'use client';
import { usePathname, useSearchParams } from 'next/navigation';
import { NODE_TABS } from '@/app/_components/node-sections';
import { PageTabs } from '@/app/_components/ui/page-tabs';

/** Node page tabs. Links preserve the time range. */
export function NodeTabs({ nodeId, isDevice }: { nodeId: string; isDevice: boolean }) {
  // The URL may have the node's name instead of its ID.
  const openPath = usePathname().replace(/^\/nodes\/[^/]+/, '');
  const kept = keptParams(useSearchParams());
  const hrefOf = (path: string): string => `/nodes/${nodeId}${path}${kept}`;
  const tabs = NODE_TABS.filter(({ isForDevices }) => isForDevices || !isDevice).map(
    ({ path, label }) => ({ href: hrefOf(path), label }),
  );
  return <PageTabs label="Node sections" tabs={tabs} openHref={hrefOf(openPath)} />;
}

function keptParams(params: URLSearchParams): string {
  const kept = new URLSearchParams();
  for (const name of ['range', 'from', 'to']) {
    const value = params.get(name);
    if (value !== null) kept.set(name, value);
  }
  return kept.size === 0 ? '' : `?${kept}`;
}
