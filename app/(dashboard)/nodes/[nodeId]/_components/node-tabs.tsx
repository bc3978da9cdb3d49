'use client';
import Link from 'next/link';
import { usePathname, useSearchParams } from 'next/navigation';
import { DEVICE_TABS, NODE_TABS } from '@/app/_components/node-sections';
import { useActiveTab } from '@/app/_lib/use-active-tab';

/** Node page tabs. Links preserve the time range. */
export function NodeTabs({ nodeId, isDevice }: { nodeId: string; isDevice: boolean }) {
  const tabs = isDevice ? DEVICE_TABS : NODE_TABS;
  // The URL may have the node's name instead of its ID.
  const path = usePathname().replace(/^\/nodes\/[^/]+/, `/nodes/${nodeId}`);
  const kept = keptParams(useSearchParams());
  const container = useActiveTab(path);
  const base = `/nodes/${nodeId}`;
  const open = tabs.find(({ sections }) => sections.some((one) => base + one.path === path));
  return (
    <nav aria-label="Node sections" className="flex flex-col gap-3">
      <span
        ref={container}
        className="-mx-4 flex overflow-x-auto border-b border-line px-2.5 max-sm:justify-between max-sm:text-small sm:-mx-6 sm:gap-1 sm:px-6"
      >
        {tabs.map((tab) => (
          <Link
            key={tab.label}
            href={base + tab.sections[0].path + kept}
            aria-current={tab === open || undefined}
            className="flex h-9 items-center border-b-2 border-transparent px-1.5 whitespace-nowrap text-ink-2 transition-colors hover:text-ink aria-[current]:border-accent aria-[current]:font-medium aria-[current]:text-ink max-md:h-11 sm:px-3"
          >
            {tab.label}
          </Link>
        ))}
      </span>
      {open !== undefined && open.sections.length > 1 && (
        <span className="flex flex-wrap gap-1">
          {open.sections.map((section) => (
            <Link
              key={section.path}
              href={base + section.path + kept}
              aria-current={base + section.path === path ? 'page' : undefined}
              className="touch-target flex h-8 items-center rounded-md px-3 text-ink-2 transition-colors hover:bg-hover hover:text-ink aria-[current]:bg-accent-tint aria-[current]:font-medium aria-[current]:text-ink"
            >
              {section.label}
            </Link>
          ))}
        </span>
      )}
    </nav>
  );
}

function keptParams(params: URLSearchParams): string {
  const kept = new URLSearchParams();
  for (const name of ['range', 'from', 'to']) {
    const value = params.get(name);
    if (value !== null) kept.set(name, value);
  }
  return kept.size === 0 ? '' : `?${kept}`;
}
