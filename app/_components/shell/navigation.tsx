'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { usePathname } from 'next/navigation';
import { cx } from '@/app/_lib/cx';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { PROBLEM_STATES, sumOfCounts, worstOf } from '@/common/base/check-counts';
import { formatCount, formatPlural } from '@/common/base/format';
import { CHECK_STATUS } from '../ui/check-status';
import { STATUS_TEXT } from '../ui/status';
import { Wordmark } from './logo';
import { isWithin, SECTIONS, type Section } from './sections';
import { UnhandledCount } from './unhandled-count';

const REFRESH_MS = 15_000;

/** The number of failing checks, hidden at zero. */
function ProblemCount() {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const { data, refetch } = useQuery(
    trpc.checks.counts.queryOptions(undefined, {
      staleTime: REFRESH_MS,
      refetchInterval: paused ? false : REFRESH_MS,
    }),
  );
  useCheckUpdates(undefined, () => void refetch());
  const problems = data === undefined ? 0 : sumOfCounts(data.counts, PROBLEM_STATES);
  const worst = data === undefined ? undefined : worstOf(data.counts);
  if (problems === 0 || worst === undefined) return null;
  return (
    <span
      title={`${formatPlural(problems, 'check')} with a problem`}
      className={`ml-auto text-small font-medium ${STATUS_TEXT[CHECK_STATUS[worst].kind]}`}
    >
      {formatCount(problems)}
      <span className="sr-only"> with a problem</span>
    </span>
  );
}

/** The sidebar, with Settings at the bottom. */
export function SideNavigation() {
  const path = usePathname();
  return (
    <nav aria-label="Main" className="flex flex-1 flex-col gap-0.5">
      <Link
        href="/"
        prefetch={false}
        aria-label="OpsBro, Overview"
        className="mb-4 flex h-9 items-center rounded-md px-2.5"
      >
        <Wordmark />
      </Link>
      {SECTIONS.map((section) => (
        <Link
          key={section.href}
          href={section.href}
          prefetch={false}
          aria-current={isWithin(section, path) ? 'page' : undefined}
          className={cx(
            'flex h-8 items-center gap-2.5 rounded-md px-2.5 text-ink-2 transition-colors hover:bg-hover hover:text-ink aria-[current]:bg-hover aria-[current]:font-medium aria-[current]:text-ink',
            section.href === '/settings' && 'mt-auto',
          )}
        >
          <SectionIcon section={section} />
          {section.label}
          {section.href === '/alerts' && <UnhandledCount />}
          {section.href === '/checks' && <ProblemCount />}
        </Link>
      ))}
    </nav>
  );
}

/** The sections that fit on a phone. Search reaches the rest. */
const NOT_ON_PHONES = ['/compliance', '/monitors', '/lab', '/packs', '/timeline'];
const ON_PHONES = SECTIONS.filter(({ href }) => !NOT_ON_PHONES.includes(href));

/** Bottom navigation bar for phones. */
export function BottomNavigation() {
  const path = usePathname();
  return (
    <nav
      aria-label="Main"
      className="sticky bottom-0 z-20 grid grid-flow-col auto-cols-fr border-t border-line bg-surface pb-[env(safe-area-inset-bottom)] md:hidden kiosk:hidden print:hidden"
    >
      {ON_PHONES.map((section) => (
        <Link
          key={section.href}
          href={section.href}
          prefetch={false}
          aria-current={isWithin(section, path) ? 'page' : undefined}
          className="flex h-14 flex-col items-center justify-center gap-0.5 text-small text-ink-3 aria-[current]:font-medium aria-[current]:text-ink"
        >
          <SectionIcon section={section} />
          {section.label}
        </Link>
      ))}
    </nav>
  );
}

function SectionIcon({ section: { icon: Icon } }: { section: Section }) {
  return <Icon aria-hidden className="size-4 shrink-0" strokeWidth={1.75} />;
}
