import type { Output } from '@/agent/cli/output';
import { isRunRecord } from '@/agent/cluster/raft/run-records';
import { formatDuration } from '@/common/base/duration';
import type { RaftStatus } from '@/common/fleet/raft-status';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'raft state',
  summary: 'Show the leader, voters, locks and warnings. Exits 1 without a leader.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const status = await (await agent()).modules.raft();
    if (options.json) out.json(status);
    else await printRaftStatus(status, out);
    return status.leader === null ? 1 : 0;
  },
});

async function printRaftStatus(status: RaftStatus, out: Output): Promise<void> {
  const { state, leader, term, leaderForMs, failureTolerance, voters, warnings } = status;
  const locks = status.locks.filter((lock) => !isRunRecord(lock));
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
