import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { loadConfig } from '@/agent/config/load-config';
import { agentFlags } from '../../agent-flags';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'agent rotate-key',
  summary: 'Rotate the node key, keeping its identity.',
  options: {},
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    const flags = agentFlags({ environment, currentDirectory, options });
    const config = loadConfig({ environment, flags, currentDirectory, packsDirectory });
    const client = createLocalClient(socketPath(config.dataDirectory));
    if ((await client.holder()) !== undefined) {
      await client.changeKey();
      out.line('The agent is rotating its key now.');
      return 0;
    }
    const { makeNextKey } = await import('@/agent/cluster/identity');
    makeNextKey(config.dataDirectory);
    out.line('Created a new key. The agent registers it on its next connection.');
    return 0;
  },
});
