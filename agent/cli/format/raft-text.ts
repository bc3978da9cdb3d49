import { formatDuration } from '@/common/base/duration';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { Output } from '../output';

export async function printRaftStatus(status: RaftStatus, out: Output): Promise<void> {
  const { state, leader, term, leaderForMs, failureTolerance, voters, locks, warnings } = status;
  out.line(`state   ${state}`);
  if (leader === null) out.line('leader  none');
  else {
    out.line(`leader  ${leader.name} for ${formatDuration(leaderForMs ?? 0)}, term ${term}`);
    out.line(`voters  ${voters.length}, of which ${Math.max(0, failureTolerance)} more may fail`);
  }
  for (const warning of warnings) out.line(out.paint('yellow', warning));
  if (voters.length > 0) {
    await out.table({
      columns: ['voter', 'responding', 'lag', 'round trip'].map((title) => ({ title })),
      rows: voters.map(({ name, isResponsive, lag, roundTripMs }) => [
        name,
        isResponsive ? 'yes' : 'no',
        String(lag ?? ''),
        roundTripMs === null ? '' : `${Math.round(roundTripMs)} ms`,
      ]),
    });
  }
  if (locks.length === 0) return;
  await out.table({
    columns: ['lock', 'holder', 'token', 'limit'].map((title) => ({ title })),
    rows: locks.map(({ name, owner, token, limit }) => [name, owner, `${token}`, `${limit}`]),
  });
}
