'use client';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import { RowCheckbox } from '@/app/_components/ui/row-checkbox';
import { Table, Th } from '@/app/_components/ui/table';
import { useHotkey } from '@/app/_lib/hotkeys';
import { useFirstScreen } from '@/app/_lib/use-first-screen';
import type { NodeRow } from '@/common/fleet/node';
import { type NodeParams, type NodeSort, PAGE_SIZE, sortedBy } from './node-params';
import { NodeTableRow } from './node-table-row';
import { SortTh } from './sort-th';
import type { Density } from './use-density';
import type { NodeSelection } from './use-node-selection';

interface NodeTableProps {
  readonly rows: readonly NodeRow[];
  /** Total across all pages. */
  readonly total: number;
  readonly density: Density;
  readonly params: NodeParams;
  readonly selection: NodeSelection;
  readonly onSort: (change: ReturnType<typeof sortedBy>) => void;
}

const FIRST_SCREEN_ROWS = 16;

/** The node list on wide screens. */
export function NodeTable({ rows, total, density, params, selection, onSort }: NodeTableProps) {
  const marked = useMarkedRow(rows);
  const shown = useFirstScreen(rows, FIRST_SCREEN_ROWS);
  const head = (sort: NodeSort) => ({ sort, params, onSort: () => onSort(sortedBy(sort, params)) });
  return (
    <div className="rounded-lg border border-line bg-surface max-sm:hidden">
      <Table
        caption="Nodes"
        rowCount={total + 1}
        className="rounded-lg [&_td]:px-2 [&_th]:px-2 [&_tbody_tr:last-child>*]:border-b-0"
      >
        <thead>
          <tr aria-rowindex={1}>
            <SortTh
              {...head('name')}
              className="sticky left-0 z-[1] rounded-tl-lg bg-surface [&>input]:mr-3 [&>input]:align-middle"
              before={
                <RowCheckbox
                  label="Select all on this page"
                  isOn={rows.every(({ id }) => selection.nodes.has(id))}
                  onChange={(isOn) => selection.select(rows, isOn)}
                />
              }
            >
              Name
            </SortTh>
            <SortTh {...head('health')}>Health</SortTh>
            <SortTh {...head('checks')}>Checks</SortTh>
            <SortTh {...head('state')}>Connection</SortTh>
            <Th>Groups</Th>
            <SortTh {...head('cpu')}>CPU</SortTh>
            <SortTh {...head('memory')}>Memory</SortTh>
            <SortTh {...head('disk')}>Fullest disk</SortTh>
            <SortTh {...head('load')} numeric>
              Load
            </SortTh>
            <SortTh {...head('version')}>Agent</SortTh>
            <SortTh {...head('age')} numeric>
              Last report
            </SortTh>
          </tr>
        </thead>
        <tbody>
          {shown.map((row, index) => (
            <NodeTableRow
              key={row.id}
              row={row}
              rowIndex={params.page * PAGE_SIZE + index + 2}
              density={density}
              isMarked={row.id === marked}
              isSelected={selection.nodes.has(row.id)}
              onSelect={(isOn) => selection.select([row], isOn)}
            />
          ))}
        </tbody>
      </Table>
    </div>
  );
}

/**
 * The row selected with `j` and `k` and opened with Enter; undefined before the first key press.
 */
function useMarkedRow(rows: readonly NodeRow[]): string | undefined {
  const router = useRouter();
  const [marked, setMarked] = useState<string>();
  const move = (step: number) => {
    const now = rows.findIndex(({ id }) => id === marked);
    const next = rows[Math.min(rows.length - 1, Math.max(0, now + step))];
    if (next === undefined) return;
    setMarked(next.id);
    const link = document.getElementById(`node-${next.id}`);
    link?.focus();
    link?.scrollIntoView({ block: 'nearest' });
  };
  useHotkey('j', 'Next node', () => move(1));
  useHotkey('k', 'Previous node', () => move(-1));
  useHotkey('o', 'Open the selected node', () => {
    if (marked !== undefined) router.push(`/nodes/${marked}`);
  });
  return marked;
}
