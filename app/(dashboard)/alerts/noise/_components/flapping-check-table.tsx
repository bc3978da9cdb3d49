import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import type { Flapper } from '@/common/alerting/incident';
import { formatCount } from '@/common/base/format';

/** Flapping checks by node. */
export function FlappingCheckTable({ flappers }: { readonly flappers: readonly Flapper[] }) {
  return (
    <Card flush title="Flapping checks">
      {flappers.length === 0 ? (
        <p className="p-4 text-ink-2">No flapping checks in this period.</p>
      ) : (
        <Table
          caption="Checks with the most state changes"
          className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
        >
          <thead>
            <tr>
              <Th>Check</Th>
              <Th>Node</Th>
              <Th numeric>Changes</Th>
              <Th>Now</Th>
            </tr>
          </thead>
          <tbody>
            {flappers.map(({ nodeId, nodeName, check, changes, isFlapping, advice }) => (
              <tr key={`${nodeId} ${check}`}>
                <RowTh>
                  <Link
                    href={`/checks/${encodeURIComponent(check)}?node=${nodeId}`}
                    prefetch={false}
                    className="touch-target rounded-sm font-medium hover:underline [overflow-wrap:anywhere]"
                  >
                    {check}
                  </Link>
                  {advice !== '' && <p className="max-w-prose text-ink-2">{advice}</p>}
                </RowTh>
                <Td label="Node">
                  <Link
                    href={`/nodes/${nodeId}/checks`}
                    prefetch={false}
                    className="touch-target rounded-sm hover:underline [overflow-wrap:anywhere]"
                  >
                    {nodeName}
                  </Link>
                </Td>
                <Td numeric label="Changes">
                  {formatCount(changes)}
                </Td>
                <Td label="Now" className="text-ink-2">
                  {isFlapping ? 'flapping' : 'stable'}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}
