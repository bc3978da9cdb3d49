import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { loadConfig } from '@/agent/config/load-config';
import { AppError } from '@/common/base/errors';
import { systemMachine } from '@/common/node/machine';
import { agentFlags } from '../../agent-flags';
import { defineCommand } from '../../define-command';
import { requireDataMount } from '../../service/data-mount';

export default defineCommand({
  path: 'agent rekey',
  summary: 'Give a cloned host a new node identity. This cannot be undone.',
  options: {},
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    const flags = agentFlags({ environment, currentDirectory, options });
    const config = loadConfig({ environment, flags, currentDirectory, packsDirectory });
    const { dataDirectory } = config;
    requireDataMount(systemMachine(), dataDirectory);
    const holder = await createLocalClient(socketPath(dataDirectory)).holder();
    if (holder !== undefined) {
      throw new AppError('CONFLICT', `Stop ${holder} first: its key is about to be replaced.`);
    }
    const { makeNewIdentity } = await import('@/agent/uplink/enrol/new-identity');
    const { identity, hadOutbox } = makeNewIdentity(dataDirectory);
    out.line(`This host is now node ${identity.nodeId}.`);
    if (hadOutbox) {
      out.line('Discarded unsent reports, which may belong to the original host.');
    }
    out.line('Enrol it with a new join string: opsbro agent join');
    return 0;
  },
});
