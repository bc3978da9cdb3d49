'use client';

import { Ellipsis } from 'lucide-react';
import Link from 'next/link';
import { usePathname } from 'next/navigation';
import type { ReactElement } from 'react';
import { useState } from 'react';
import { Dialog } from '../ui/dialog';
import { Wordmark } from './logo';
import { SectionBadge } from './section-badge';
import type { Section } from './sections';
import { SECTION_GROUPS, SECTIONS, sectionOf } from './sections';

export function SideNavigation(): ReactElement {
  return (
    <nav aria-label="Main" className="-mx-1 flex flex-1 flex-col overflow-y-auto px-1">
      <Link
        href="/"
        prefetch={false}
        aria-label="OpsBro, Overview"
        className="mb-4 flex h-9 shrink-0 items-center rounded-md px-2.5"
      >
        <Wordmark />
      </Link>
      <SectionList />
    </nav>
  );
}

function SectionList({ onSelect }: { onSelect?: () => void }): ReactElement[] {
  const path = usePathname();
  return SECTION_GROUPS.map(({ title, sections }) => (
    <div key={title} className="grid gap-0.5 max-md:grid-cols-2">
      {title !== '' && (
        <p className="col-span-full px-2.5 pt-4 pb-0.5 text-small text-ink-3">{title}</p>
      )}
      {sections.map((section) => (
        <Link
          key={section.href}
          href={section.href}
          prefetch={false}
          onClick={() => onSelect?.()}
          aria-current={section === sectionOf(path) ? 'page' : undefined}
          className="flex h-8 items-center gap-2.5 rounded-md px-2.5 text-ink-2 transition-colors hover:bg-hover hover:text-ink aria-[current]:bg-hover aria-[current]:font-medium aria-[current]:text-ink max-md:h-11"
        >
          <SectionIcon icon={section.icon} />
          {section.label}
          <SectionBadge section={section} className="md:ml-auto" />
        </Link>
      ))}
    </div>
  ));
}

const ON_PHONES = SECTIONS.filter(({ href }) =>
  ['/', '/alerts', '/nodes', '/checks'].includes(href),
);
const BAR_ITEM =
  'relative flex h-14 flex-col items-center justify-center gap-0.5 text-small text-ink-3 aria-[current]:font-medium aria-[current]:text-ink';

/** Bottom navigation bar for phones. "More" lists every section. */
export function BottomNavigation(): ReactElement {
  const path = usePathname();
  const [showsAll, setShowsAll] = useState(false);
  const close = (): void => setShowsAll(false);
  const current = ON_PHONES.find((section) => section === sectionOf(path));
  return (
    <>
      <nav
        aria-label="Main"
        className="sticky bottom-0 z-20 grid grid-flow-col auto-cols-fr border-t border-line bg-surface pb-[env(safe-area-inset-bottom)] md:hidden kiosk:hidden print:hidden"
      >
        {ON_PHONES.map((section) => (
          <Link
            key={section.href}
            href={section.href}
            prefetch={false}
            aria-current={section === current ? 'page' : undefined}
            className={BAR_ITEM}
          >
            <SectionIcon icon={section.icon} />
            {section.label}
            <SectionBadge section={section} className="absolute top-1.5 left-1/2 ml-3" />
          </Link>
        ))}
        <button
          type="button"
          aria-haspopup="dialog"
          aria-current={current === undefined || undefined}
          onClick={() => setShowsAll(true)}
          className={BAR_ITEM}
        >
          <SectionIcon icon={Ellipsis} />
          More
        </button>
      </nav>
      {showsAll && (
        <Dialog title="All sections" onClose={close}>
          <div className="p-2">
            <SectionList onSelect={close} />
          </div>
        </Dialog>
      )}
    </>
  );
}

function SectionIcon({ icon: Icon }: Pick<Section, 'icon'>): ReactElement {
  return <Icon aria-hidden className="size-4 shrink-0" strokeWidth={1.75} />;
}
