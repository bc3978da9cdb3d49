import { defineCommand } from '../../define-command';
import { timeoutOption } from '../../timeout-option';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'raft wait-leader',
  summary: 'Wait until the zone has a leader. Exits 1 on timeout.',
  options: { timeout: timeoutOption(30_000) },
  arguments: {},
  async run({ options, agent, out }) {
    const { leader, warnings } = await waitUntil({
      timeoutMs: options.timeout,
      out,
      ask: (await agent()).modules.raft,
      isDone: (status) => status.leader !== null,
      describe: () => 'Waiting for a leader',
    });
    if (leader === null) out.error(warnings.join(' '));
    else out.line(`The leader is ${leader.name}.`);
    return leader === null ? 1 : 0;
  },
});
