import { systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import { disconnectResolved } from '../../service/resolved';

export default defineCommand({
  path: 'agent dns-disconnect',
  summary: "Stop systemd-resolved from forwarding to the agent's DNS server.",
  options: {},
  arguments: {},
  async run({ out }) {
    requireRoot('opsbro agent dns-disconnect');
    const files = await disconnectResolved(systemMachine());
    if (files.length === 0) out.line('systemd-resolved is not connected to the agent.');
    for (const file of files) out.line(`Removed ${file}`);
    return 0;
  },
});
