import { Card } from '@/app/_components/ui/card';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatMs, formatPlural, formatSeconds, NOT_KNOWN } from '@/common/base/format';
import type { RaftStatus } from '@/common/fleet/raft-status';

export function RaftCard({ status }: { status: RaftStatus }) {
  const { leader, term, leaderForMs, failureTolerance, voters, warnings, locks } = status;
  const stability =
    warnings.length === 0 ? (
      <Status kind="ok" word="Stable" />
    ) : (
      <Status kind="warning" word="Degraded" />
    );
  return (
    <Card
      flush
      title="Raft"
      actions={leader ? stability : <Status kind="critical" word="No leader" />}
    >
      <div className="flex flex-col gap-1 p-4 [overflow-wrap:anywhere]">
        {leader && (
          <p>
            {leader.name} has been the leader for {formatSeconds((leaderForMs ?? 0) / 1_000)} (term{' '}
            {term}). The cluster tolerates{' '}
            {formatPlural(Math.max(0, failureTolerance), 'more voter failure')}.
          </p>
        )}
        {leader && (
          <p className="text-ink-2">
            {formatPlural(status.recentElections, 'election')} in the last hour. The last log write
            took {formatMs(status.diskSyncMs)}.
          </p>
        )}
        {warnings.map((warning) => (
          <p key={warning} className="text-warning">
            {warning}
          </p>
        ))}
        {locks.map(({ name, owner, token }) => (
          <p key={token} className="text-ink-2">
            Lock {name} is held by {owner} with token {token}.
          </p>
        ))}
      </div>
      {voters.length > 0 && (
        <Table caption="Raft voters" className="cards-on-phones">
          <TableHead columns={['Voter', 'State', 'Entries behind', 'Round trip']} />
          <tbody>
            {voters.map(({ id, name, isResponsive, lag, roundTripMs }) => (
              <tr key={id}>
                <RowTh className="font-medium [overflow-wrap:anywhere]">{name}</RowTh>
                <Td label="State">
                  <Status
                    kind={isResponsive ? 'ok' : 'critical'}
                    word={isResponsive ? 'Responding' : 'Not responding'}
                  />
                </Td>
                <Td label="Entries behind">{lag ?? NOT_KNOWN}</Td>
                <Td label="Round trip">
                  {roundTripMs === null ? NOT_KNOWN : formatMs(roundTripMs)}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}
