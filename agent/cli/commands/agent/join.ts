import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { loadConfig } from '@/agent/config/load-config';
import { version } from '@/agent/platform/version';
import { systemMachine } from '@/common/node/machine';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { requireDataMount } from '../../service/data-mount';

export default defineCommand({
  path: 'agent join',
  summary:
    'Enrol this node with a server, using a join string. To join other agents, use "gossip join".',
  options: {
    joinFile: z
      .string()
      .optional()
      .describe('File that contains the join string. Default: standard input.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    const config = loadConfig({ environment, flags: options, currentDirectory, packsDirectory });
    const { dataDirectory } = config;
    requireDataMount(systemMachine(), dataDirectory);
    const { readJoinString } = await import('@/agent/uplink/enrol/read-join-string');
    if (options.joinFile === undefined && process.stdin.isTTY) {
      out.error('paste the join string from the "Add a node" page, then press Enter.');
    }
    const join = await readJoinString(options.joinFile);
    const { joinNode } = await import('@/agent/uplink/enrol/join-node');
    const joined = await joinNode({
      join,
      dataDirectory,
      agentVersion: version,
      clock: systemClock,
      async beforeRetry(error, delayMs) {
        out.error(`Retrying enrolment. ${error.message}`);
        await sleep(delayMs);
      },
    });
    const holder = await createLocalClient(socketPath(dataDirectory)).holder();
    if (options.json) out.json({ ...joined, restart: holder !== undefined });
    else {
      const how = joined.admission === 'pending' ? 'is pending approval at' : 'has joined';
      out.line(`This node, ${joined.nodeId}, ${how} ${joined.server}.`);
      if (holder !== undefined) out.line(`Restart ${holder} to connect to this server.`);
    }
    return 0;
  },
});
