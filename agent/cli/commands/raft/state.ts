import { defineCommand } from '../../define-command';
import { printRaftStatus } from '../../format/raft-text';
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
