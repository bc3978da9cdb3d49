import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import type { AgentInfo } from '@/agent/api/agent-info';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import {
  type Allowlist,
  AUDIT_ONLY,
  allowlistPaths,
  OWNER_DIRECTORY,
  readAllowlist,
} from '@/agent/compliance/allowlist';
import { loadConfig } from '@/agent/config/load-config';
import { parseDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import type { Output } from '../../output';
import { type Confinement, confinementOf } from '../../service/confinement';
import { detectServiceManager } from '../../service/detect-manager';
import { installService } from '../../service/install-service';
import { programStart } from '../../service/program-start';
import { serviceDefinition } from '../../service/service-definition';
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
    const { dataDirectory, exec, nagios } = loadConfig({
      environment,
      flags: options,
      currentDirectory,
      packsDirectory,
    });
    const configFile = options.config === undefined ? undefined : resolve(options.config);
    const manager = detectServiceManager(systemMachine());
    const startedMs = systemClock.nowMs();

    // The service can write only to this directory and does not start without it.
    mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
    const ofRules = confinementOf(effectiveAllowlist(out));
    const [unconfinedBy = ''] = [
      ...(exec.allow.length > 0 ? ['exec.allow'] : []),
      ...(nagios.enabled ? ['nagios.enabled'] : []),
    ];
    const confinement: Confinement = unconfinedBy === '' ? ofRules : { is: 'free' };
    const places = { dataDirectory, configFile, confinement };
    await installService(manager, serviceDefinition(programStart(), places));
    out.line(`The agent is running as a service under ${manager.name} (${manager.file}).`);
    out.line(whatRulesMay(ofRules));
    if (unconfinedBy !== '') out.line(`The service has no sandbox because ${unconfinedBy} is set.`);

    const timeoutMs = parseDuration(options.wait ?? '');
    if (timeoutMs === undefined) return 0;
    const client = createLocalClient(socketPath(dataDirectory));
    const info = await waitUntilConnected({ client, timeoutMs, sleep });
    const seconds = (systemClock.nowMs() - startedMs) / 1_000;
    out.line(`${connectionStatusText(info)} (${seconds.toFixed(1)} s)`);
    return 0;
  },
});

/** An invalid allowlist allows nothing, but does not prevent installation. */
function effectiveAllowlist(out: Output): Allowlist {
  try {
    return readAllowlist(OWNER_DIRECTORY);
  } catch (error) {
    if (!AppError.is(error)) throw error;
    out.line(error.message);
    return AUDIT_ONLY;
  }
}

function whatRulesMay(confinement: Confinement): string {
  const [path] = allowlistPaths(OWNER_DIRECTORY);
  switch (confinement.is) {
    case 'looks':
      return `Rules are audit-only because ${path} allows no changes.`;
    case 'writes':
      return `Rules may change files under ${confinement.folders.join(', ')}, as allowed by ${path}.`;
    case 'free':
      return `Rules may make the changes allowed by ${path}.`;
  }
}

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
