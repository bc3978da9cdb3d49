import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { AgentInfo } from '@/agent/api/agent-info';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { openIdentity } from '@/agent/cluster/identity';
import { loadConfig } from '@/agent/config/load-config';
import { parseDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import { systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { configureService } from '../../service/configure-service';
import { requireDataMount } from '../../service/data-mount';
import { detectServiceManager } from '../../service/detect-manager';
import { resolvedWarning } from '../../service/resolved';
import { waitUntilConnected } from '../../service/wait-until-connected';

const waitTime = z
  .string()
  .refine((text) => parseDuration(text) !== undefined, 'expected a duration such as 30s')
  .optional()
  .describe('Time to wait for a server connection, such as 30s. Default: do not wait.');

export default defineCommand({
  path: 'agent service-install',
  summary: 'Install, enable and start the agent service.',
  options: { wait: waitTime },
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    requireRoot('opsbro agent service-install');
    const config = loadConfig({
      environment,
      flags: options,
      currentDirectory,
      packsDirectory,
    });
    const configFile = options.config === undefined ? undefined : resolve(options.config);
    const manager = detectServiceManager(systemMachine());
    const startedMs = systemClock.nowMs();

    requireDataMount(systemMachine(), config.dataDirectory);
    // The service treats a directory without a key as a missing mount.
    if (!isWindows) openIdentity(config.dataDirectory);
    await configureService(manager, { ...config, configFile }, out);
    const warning = await resolvedWarning(systemMachine());
    if (warning !== undefined) out.error(`Warning: ${warning}`);

    const timeoutMs = parseDuration(options.wait ?? '');
    if (timeoutMs === undefined) return 0;
    const client = createLocalClient(socketPath(config.dataDirectory));
    const info = await waitUntilConnected({ client, timeoutMs, sleep });
    const seconds = (systemClock.nowMs() - startedMs) / 1_000;
    out.line(`${connectionStatusText(info)} (${seconds.toFixed(1)} s)`);
    return 0;
  },
});

/** @throws {AppError} FORBIDDEN with the server's message */
function connectionStatusText({ uplink, nodeId }: AgentInfo): string {
  const { state, serverUrl, reason } = uplink;
  switch (state) {
    case 'connected':
      return `Connected to ${serverUrl} as node ${nodeId}.`;
    case 'off':
      return 'The agent is standalone. Run "opsbro agent join" to enrol it.';
    case 'refused':
      throw new AppError('FORBIDDEN', `The server at ${serverUrl} rejected the agent: ${reason}`);
    case 'connecting':
    case 'waiting':
      return reason;
  }
}
