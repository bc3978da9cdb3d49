import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import type { NoisyCheck } from '@/common/alerting/incident';
import { formatCount, formatSeconds } from '@/common/base/format';

/** Checks ranked by alert count, with tuning suggestions. */
export function NoisyCheckTable({ talkers }: { readonly talkers: readonly NoisyCheck[] }) {
  const most = Math.max(1, ...talkers.map(({ incidents }) => incidents));
  return (
    <Card flush title="Noisiest checks">
      {talkers.length === 0 ? (
        <p className="p-4 text-ink-2">No alerts in this period.</p>
      ) : (
        <Table
          caption="Checks with the most alerts"
          className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
        >
          <thead>
            <tr>
              <Th>Check</Th>
              <Th>Alerts</Th>
              <Th numeric>Nodes</Th>
              <Th numeric>Median duration</Th>
              <Th numeric>Resolved within 5 min</Th>
            </tr>
          </thead>
          <tbody>
            {talkers.map((talker) => (
              <tr key={talker.check ?? 'node'} className="align-top">
                <RowTh className="align-top">
                  <TalkerName check={talker.check} />
                  {talker.advice !== '' && (
                    <p className="max-w-prose text-ink-2 [overflow-wrap:anywhere]">
                      {talker.advice}
                    </p>
                  )}
                </RowTh>
                <Td label="Alerts" className="w-64 align-top">
                  <span className="flex items-center gap-2">
                    <span className="w-10 text-right tabular-nums">
                      {formatCount(talker.incidents)}
                    </span>
                    <Share share={talker.incidents / most} />
                  </span>
                </Td>
                <Td numeric label="Nodes" className="align-top text-ink-2">
                  {formatCount(talker.nodes)}
                </Td>
                <Td numeric label="Median duration" className="align-top text-ink-2">
                  {formatSeconds(talker.medianMs / 1_000)}
                </Td>
                <Td numeric label="Resolved within 5 min" className="align-top text-ink-2">
                  {formatCount(talker.short)}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

function TalkerName({ check }: { readonly check: string | null }) {
  if (check === null) return <span className="font-medium">Nodes not reporting</span>;
  return (
    <Link
      href={`/checks/${encodeURIComponent(check)}`}
      prefetch={false}
      className="touch-target rounded-sm font-medium hover:underline [overflow-wrap:anywhere]"
    >
      {check}
    </Link>
  );
}

/**
 * Decorative bar for the adjacent number.
 * @param share from 0 to 1
 */
function Share({ share }: { readonly share: number }) {
  return (
    <svg
      aria-hidden
      viewBox="0 0 100 6"
      preserveAspectRatio="none"
      className="h-1.5 w-full max-w-40 text-meter max-sm:w-24"
    >
      <rect width={Math.max(1, share * 100)} height="6" rx="1" fill="currentColor" />
    </svg>
  );
}
