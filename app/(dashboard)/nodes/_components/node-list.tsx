'use client';
import { ChevronLeft, ChevronRight, SearchX } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { useState } from 'react';
import { useAttentionText } from '@/app/_components/problem-summary';
import { Button, ButtonLink, IconButton } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { formatPlural } from '@/common/base/format';
import type { NodePage, NodeRow } from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';
import { AddNodeButton } from '../../_components/add-node/add-node-button';
import { AddDeviceButton } from '../../_components/devices/add-device-button';
import { WaitingForAgent } from '../../_components/waiting-for-agent';
import { FleetTabs } from './fleet-tabs';
import { NodeCards } from './node-cards';
import { type FilterChange, NodeFilter } from './node-filter';
import { isFiltered, type NodeParams, nodeParams, nodeQueryOf, PAGE_SIZE } from './node-params';
import { NodeTable } from './node-table';
import { outOfOrder } from './prepare-order';
import { SelectionBar } from './selection-bar';
import { SetParentsButton } from './set-parents-button';
import { useDensity } from './use-density';
import { useNodeList } from './use-node-list';
import { useNodeSelection } from './use-node-selection';
import { ViewMenu } from './view-menu';

const NO_FILTER = { q: null, group: null, state: null, health: null, page: null };

interface NodeListProps {
  readonly first: NodePage;
  readonly firstQuery: NodeQuery;
  /** Whether the user may enrol nodes. */
  readonly mayAdd: boolean;
}

/** Nodes, filtered, sorted and paged by the server according to the URL. */
export function NodeList({ first, firstQuery, mayAdd }: NodeListProps) {
  const [params, setParams] = useQueryStates(nodeParams, { history: 'push', scroll: false });
  // Typing creates a single history entry, regardless of pauses.
  const change = (wanted: FilterChange) =>
    void setParams(wanted, { history: wanted.q === undefined ? 'push' : 'replace' });
  const [held, setHeld] = useState(false);
  const query = nodeQueryOf(params);
  useCopyCall({ title: 'Listed nodes', path: 'nodes.list', type: 'query', input: query });
  const { page, isOld, error, refresh } = useNodeList({ query, first, firstQuery, held });
  const attention = useAttentionText('nodes');
  const [density, setDensity] = useDensity();
  const selection = useNodeSelection();
  if (page.total === 0 && !isFiltered(params)) {
    return (
      <>
        <PageHeader title="Nodes" actions={mayAdd && <AddNodeButton />} />
        <WaitingForAgent />
      </>
    );
  }
  const { rows } = page;
  return (
    <>
      <PageHeader
        title="Nodes"
        note={`${noteOf(page, isFiltered(params))}: ${attention}`}
        actions={
          <>
            {isFiltered(params) && page.total > 0 && <SetParentsButton query={query} />}
            <ViewMenu rows={rows} density={density} onDensity={setDensity} />
            <ButtonLink href="/exec" prefetch={false}>
              Run a command
            </ButtonLink>
            {mayAdd && <AddDeviceButton />}
            {mayAdd && <AddNodeButton variant="primary" />}
          </>
        }
      />
      <FleetTabs />
      <NodeFilter params={params} onChange={change} />
      {error !== undefined && (
        <ErrorCard
          title="Failed to load the list"
          action={<Button onClick={refresh}>Try again</Button>}
        >
          {error} Showing the last loaded data.
        </ErrorCard>
      )}
      <div
        aria-busy={isOld}
        onPointerEnter={() => setHeld(true)}
        onPointerLeave={() => setHeld(false)}
        className={cx('min-w-0 transition-opacity', isOld && 'opacity-60')}
      >
        {rows.length === 0 ? (
          <NothingMatches onClear={() => void setParams(NO_FILTER)} />
        ) : (
          <>
            <NodeTable
              rows={rows}
              total={page.total}
              density={density}
              params={params}
              selection={selection}
              onSort={(change) => void setParams(change)}
            />
            <NodeCards rows={rows} />
          </>
        )}
      </div>
      <div className="flex flex-wrap items-center gap-3">
        <NodePager page={page} index={params.page} onPage={(at) => void setParams({ page: at })} />
        <OrderNote rows={rows} params={params} onSort={refresh} />
      </div>
      {selection.nodes.size > 0 && <SelectionBar selection={selection} />}
    </>
  );
}

function noteOf({ total, counts }: NodePage, filtered: boolean): string {
  const all = Object.values(counts).reduce((sum, count) => sum + count);
  return filtered ? `${total} of ${formatPlural(all, 'node')}` : formatPlural(total, 'node');
}

function NothingMatches({ onClear }: { onClear: () => void }) {
  return (
    <div className="rounded-lg border border-line bg-surface">
      <EmptyState
        icon={SearchX}
        title="No matching nodes"
        action={<Button onClick={onClear}>Clear filters</Button>}
      >
        The filter searches names, host names, operating systems and groups.
      </EmptyState>
    </div>
  );
}

interface NodePagerProps {
  readonly page: NodePage;
  /** 0-based. */
  readonly index: number;
  readonly onPage: (index: number) => void;
}

/** Row range and pagination, hidden if there is only one page. */
function NodePager({ page, index, onPage }: NodePagerProps) {
  if (page.total <= PAGE_SIZE && index === 0) return null;
  const first = index * PAGE_SIZE;
  const pages = Math.ceil(page.total / PAGE_SIZE);
  return (
    <nav aria-label="Pages" className="flex items-center gap-1 text-ink-2">
      <IconButton
        label="Previous page"
        icon={ChevronLeft}
        disabled={index === 0}
        onClick={() => onPage(Math.min(index, pages) - 1)}
        className="disabled:opacity-40"
      />
      <span>
        {page.rows.length === 0 ? 'no rows' : `${first + 1}–${first + page.rows.length}`} of{' '}
        {page.total}
      </span>
      <IconButton
        label="Next page"
        icon={ChevronRight}
        disabled={index >= pages - 1}
        onClick={() => onPage(index + 1)}
        className="disabled:opacity-40"
      />
    </nav>
  );
}

interface OrderNoteProps {
  readonly rows: readonly NodeRow[];
  readonly params: NodeParams;
  readonly onSort: () => void;
}

/** Offers to re-sort when the frozen row order is outdated. */
function OrderNote({ rows, params, onSort }: OrderNoteProps) {
  const moved = useNow((nowMs) => outOfOrder(rows, params, nowMs));
  if (moved === 0) return null;
  return (
    <p className="text-small text-ink-3">
      {formatPlural(moved, 'row')} changed order ·{' '}
      <button
        type="button"
        onClick={onSort}
        className="touch-target rounded-sm text-accent hover:underline"
      >
        sort again
      </button>
    </p>
  );
}
