import Link from 'next/link';
import { MemberStatus } from '@/app/_components/membership/member-status';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { formatCount } from '@/common/base/format';
import type { MemberState } from '@/common/fleet/member';
import type { MembershipEvidence, Witness } from '@/common/fleet/membership-view';
import { type FailedProbe, failedProbes, verdictOf } from './prepare-evidence';

interface FailedProbesProps {
  readonly probes: readonly FailedProbe[];
  readonly names: MembershipEvidence['names'];
}

/** Failed probes with their source, time and indirect probers. */
function FailedProbes({ probes, names }: FailedProbesProps) {
  if (probes.length === 0) return null;
  const nameOf = (id: string) => names[id] ?? id.slice(0, 8);
  return (
    <Card flush title="Failed probes" note="oldest first">
      <Table
        caption="Failed probes"
        className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
      >
        <TableHead columns={['Probed by', 'Time', 'Result', 'Failed indirect probes']} />
        <tbody>
          {probes.map(({ accuser, atMs, failure, helpers }) => (
            <tr key={accuser}>
              <RowTh className="font-medium whitespace-nowrap">{nameOf(accuser)}</RowTh>
              <Td label="Time" className="whitespace-nowrap">
                <RelativeTime atMs={atMs} />
              </Td>
              <Td label="Result">{OUTCOMES[failure]}</Td>
              <Td label="Failed indirect probes" className="text-ink-2">
                {helpers.length === 0 ? 'none requested' : helpers.map(nameOf).join(', ')}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

const OUTCOMES: Readonly<Record<FailedProbe['failure'], string>> = {
  'no-answer': 'no response',
  refused: 'host reachable, agent not running',
};

const ICONS: Readonly<Record<MemberState, StatusKind>> = {
  alive: 'ok',
  suspect: 'warning',
  dead: 'critical',
  left: 'revoked',
};

/** The peers that consider the node down, with their probes. */
export function PeerReports({ evidence }: { evidence: MembershipEvidence }) {
  const { heldBy, heldByCount, names } = evidence;
  const { state, words } = verdictOf(evidence);
  return (
    <>
      <p className="flex items-start gap-2 text-ink-2">
        <StatusIcon kind={ICONS[state]} className="mt-0.5" />
        {words}
      </p>
      <FailedProbes probes={failedProbes(heldBy)} names={names} />
      {heldByCount > 0 && (
        <Card title="Reported unavailable by" note={formatCount(heldByCount)}>
          <ul className="grid grid-cols-1 gap-x-8 gap-y-1.5 sm:grid-cols-2 xl:grid-cols-3">
            {heldBy.map((witness) => (
              <WitnessItem key={witness.nodeId} witness={witness} />
            ))}
          </ul>
        </Card>
      )}
    </>
  );
}

function WitnessItem({ witness }: { witness: Witness }) {
  const { nodeId, name, state, sinceMs, reports } = witness;
  return (
    <li className="flex items-center gap-2">
      <Link
        href={`/nodes/${nodeId}/agent?part=cluster`}
        prefetch={false}
        className="min-w-0 truncate hover:underline"
      >
        {name}
      </Link>
      {reports ? (
        <MemberStatus state={state} />
      ) : (
        <span className="text-ink-3">no longer reporting, ignored</span>
      )}
      <RelativeTime atMs={sinceMs} className="ml-auto shrink-0 text-small text-ink-3" />
    </li>
  );
}
