'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { createSerializer } from 'nuqs';
import { CheckStatus } from '@/app/_components/ui/check-status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useCheckUpdates } from '@/app/_lib/use-check-updates';
import { CHECK_STATES_BY_RANK, countsOf, sumOfCounts } from '@/common/base/check-counts';
import { formatCount } from '@/common/base/format';
import { HEALTH_STATES } from '@/common/base/health';
import { CHECK_NODES_MAX, type CheckGrouping } from '@/common/monitoring/check-query';
import type { CheckGroupRow, CheckTotals } from '@/common/monitoring/check-view';
import { type CheckParams, checkFilterOf, checkParams } from './check-params';
import { NoChecks } from './no-checks';

const REFRESH_MS = 10_000;

interface CheckGroupsProps {
  readonly by: CheckGrouping | 'state';
  readonly totals: CheckTotals;
  readonly params: CheckParams;
  /** Server-rendered initial rows. */
  readonly first: readonly CheckGroupRow[] | undefined;
}

/** Check counts by state for each group, worst first. */
export function CheckGroups({ by, totals, params, first }: CheckGroupsProps) {
  const rows = useGroups(by, params, first) ?? statesOf(totals);
  // A search also finds checks that apply to no node, such as those that still need a target.
  const search = params.q.trim().toLowerCase();
  const { data: known = [] } = useQuery(
    useTRPC().checks.groups.queryOptions(
      { ...checkFilterOf(params), all: true, by: 'check' },
      { enabled: by === 'check' && search !== '' },
    ),
  );
  const inapplicable = known.filter(
    ({ key }) =>
      by === 'check' && key.toLowerCase().includes(search) && rows.every((row) => row.key !== key),
  );
  if (rows.length + inapplicable.length === 0) return <NoChecks />;
  return (
    <div className="rounded-lg border border-line bg-surface">
      <Table caption={`Checks by ${by}`} className="rounded-lg">
        <thead>
          <tr>
            <Th className="capitalize sm:w-80">{by}</Th>
            <Th>Results</Th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <GroupRow key={row.key} row={row} href={pathOf(by, row.key, params)} />
          ))}
          {inapplicable.map(({ key }) => (
            <tr key={key}>
              <RowLink href={pathOf(by, key, params)} label={key} />
              <Td className="text-ink-3">Not applicable on any node</Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {by === 'node' && rows.length === CHECK_NODES_MAX && (
        <p className="border-t border-line px-4 py-2 text-small text-ink-3">
          Showing the {CHECK_NODES_MAX} worst nodes. Filter by group or name to find others.
        </p>
      )}
    </div>
  );
}

function useGroups(
  by: CheckGrouping | 'state',
  params: CheckParams,
  first: readonly CheckGroupRow[] | undefined,
): readonly CheckGroupRow[] | undefined {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const isAsked = by !== 'state';
  const { data, refetch } = useQuery(
    trpc.checks.groups.queryOptions(
      { ...checkFilterOf(params), by: isAsked ? by : 'check' },
      {
        enabled: isAsked,
        placeholderData: keepPreviousData,
        staleTime: REFRESH_MS,
        gcTime: REFRESH_MS,
        refetchInterval: paused ? false : REFRESH_MS,
      },
    ),
  );
  useCheckUpdates(undefined, () => void (isAsked && refetch()));
  return isAsked ? (data ?? first ?? []) : undefined;
}

/** One row per state, counting only that state. */
function statesOf({ counts, silent }: CheckTotals): CheckGroupRow[] {
  return CHECK_STATES_BY_RANK.filter((state) => counts[state] + silent[state] > 0).map((state) => {
    const only = (all: CheckTotals['counts']) =>
      countsOf(CHECK_STATES_BY_RANK.map((one) => (one === state ? all[one] : 0)));
    return {
      key: state,
      label: HEALTH_STATES[state].word,
      counts: only(counts),
      silent: only(silent),
    };
  });
}

const pathWith = createSerializer(checkParams);

/** A check's own page, or the list of the checks that a row counts. */
function pathOf(by: CheckGroupsProps['by'], key: string, params: CheckParams): string {
  if (by === 'check') return `/checks/${encodeURIComponent(key)}`;
  const state = CHECK_STATES_BY_RANK.filter((one) => by === 'state' && one === key);
  const value = by === 'group' && params.group !== '' ? `(${params.group}) & ${key}` : key;
  return pathWith('/checks', { ...params, [by]: value, state, view: 'list', after: null });
}

function RowLink({ href, label }: { readonly href: string; readonly label: string }) {
  return (
    <RowTh className="max-w-72">
      <Link
        href={href}
        prefetch={false}
        className="touch-target rounded-sm font-medium hover:underline [overflow-wrap:anywhere]"
      >
        {label}
      </Link>
    </RowTh>
  );
}

function GroupRow({ row: { label, counts, silent }, href }: { row: CheckGroupRow; href: string }) {
  const stale = sumOfCounts(silent);
  return (
    <tr className="hover:bg-hover/60">
      <RowLink href={href} label={label} />
      <Td>
        <div className="flex flex-wrap gap-x-4">
          {CHECK_STATES_BY_RANK.filter((state) => counts[state] > 0).map((state) => (
            <span key={state} className="inline-flex items-center gap-1.5">
              <CheckStatus state={state} /> {formatCount(counts[state])}
            </span>
          ))}
          {stale > 0 && <span className="text-ink-3">No data {formatCount(stale)}</span>}
        </div>
      </Td>
    </tr>
  );
}
