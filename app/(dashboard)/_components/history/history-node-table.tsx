import Link from 'next/link';
import { Badge } from '@/app/_components/ui/badge';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import type { PastNode } from '@/common/admin/history-view';
import { formatPlural } from '@/common/base/format';
import { HistoryStatus } from './history-status';

const GROUPS_SHOWN = 4;
/** Larger pages are too slow to render and read. */
const PER_PAGE = 50;

interface HistoryNodeTableProps {
  readonly title: string;
  readonly nodes: readonly PastNode[];
  readonly atMs: number;
  /** 1-based. Further pages are in the node list. */
  readonly page?: number;
}

/** Nodes in a snapshot, most urgent first. */
export function HistoryNodeTable({ title, nodes, atMs, page = 1 }: HistoryNodeTableProps) {
  const pages = Math.max(1, Math.ceil(nodes.length / PER_PAGE));
  const shown = Math.min(Math.max(1, page), pages);
  const first = (shown - 1) * PER_PAGE;
  const hrefOf = (other: number) => `/nodes?at=${atMs}&page=${other}`;
  return (
    <Card flush title={title} note={formatPlural(nodes.length, 'node')}>
      <Table caption={title} className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <TableHead
          columns={['Node', 'State', 'Checks', 'Zone', 'Groups', 'System']}
          action="Compare"
        />
        <tbody>
          {nodes.slice(first, first + PER_PAGE).map((node) => (
            <Row key={node.id} node={node} atMs={atMs} />
          ))}
        </tbody>
      </Table>
      {pages > 1 && (
        <nav
          aria-label="Pages"
          className="flex items-center gap-2 border-t border-line px-4 py-2 text-ink-2"
        >
          {shown > 1 && <ButtonLink href={hrefOf(shown - 1)}>Previous</ButtonLink>}
          <span>
            page {shown} of {pages}
          </span>
          {shown < pages && <ButtonLink href={hrefOf(shown + 1)}>Next</ButtonLink>}
        </nav>
      )}
    </Card>
  );
}

function Row({ node, atMs }: { readonly node: PastNode; readonly atMs: number }) {
  const { id, name, zone, os, groups, standing, checks } = node;
  return (
    <tr className="hover:bg-hover/60">
      <RowTh>
        <Link href={`/nodes/${id}`} prefetch={false} className="font-medium hover:underline">
          {name}
        </Link>
      </RowTh>
      <Td label="State">
        <HistoryStatus status={standing} />
      </Td>
      <Td label="Checks">
        <CheckNumbers counts={checks} isOld={standing === 'stale' || standing === 'down'} />
      </Td>
      <Td label="Zone">{zone}</Td>
      <Td label="Groups">
        <span className="flex flex-wrap gap-1">
          {groups.slice(0, GROUPS_SHOWN).map((group) => (
            <Badge key={group}>{group}</Badge>
          ))}
          {groups.length > GROUPS_SHOWN && (
            <span title={groups.join(', ')} className="text-small text-ink-3">
              and {groups.length - GROUPS_SHOWN} more
            </span>
          )}
        </span>
      </Td>
      <Td label="System" className="text-ink-2">
        {os}
      </Td>
      <Td>
        <Link
          href={`/nodes/compare?left=${id}&leftAt=${atMs}&right=${id}`}
          prefetch={false}
          className="whitespace-nowrap text-ink-2 hover:underline"
        >
          Compare with now
        </Link>
      </Td>
    </tr>
  );
}
