'use client';
import Link from 'next/link';
import { usePathname } from 'next/navigation';
import { useActiveTab } from '@/app/_lib/use-active-tab';

export interface PageTab {
  readonly href: string;
  readonly label: string;
}

interface PageTabsProps {
  /** Accessible name of the tab group. */
  readonly label: string;
  readonly tabs: readonly PageTab[];
  /** The active tab, if the path does not identify it. */
  readonly openHref?: string;
}

/** Tabs linking related pages under a shared heading. */
export function PageTabs({ label, tabs, openHref }: PageTabsProps) {
  const path = usePathname();
  const open = openHref ?? path;
  const container = useActiveTab(open);

  return (
    <nav
      ref={container}
      aria-label={label}
      className="-mx-4 -mt-2 overflow-x-auto border-b border-line px-4 sm:-mx-6 sm:px-6"
    >
      {/* Full content width, so that padding also follows the last tab. */}
      <ul className="flex w-max gap-5">
        {tabs.map((tab) => (
          <li key={tab.href}>
            <Link
              href={tab.href}
              prefetch={false}
              aria-current={open === tab.href ? 'page' : undefined}
              className="-mb-px flex h-10 items-center border-b-2 border-transparent whitespace-nowrap text-ink-2 transition-colors hover:text-ink aria-[current]:border-accent aria-[current]:font-medium aria-[current]:text-ink max-md:h-11"
            >
              {tab.label}
            </Link>
          </li>
        ))}
      </ul>
    </nav>
  );
}
