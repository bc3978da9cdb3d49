import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { containerConfig } from '@/agent/config/container-config';
import { effectiveSettings } from '@/agent/config/effective-settings';
import { configFilePath, configLayers, loadConfig } from '@/agent/config/load-config';
import { isContainerAgent } from '@/agent/platform/container';
import { type Environment, forgetJoinString, isRelaunched } from '@/agent/platform/env';
import { version } from '@/agent/platform/version';
import { systemMachine } from '@/common/node/machine';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand, type ExitCode } from '../../define-command';
import { applyExecutableFlags } from '../../executable-flags';
import { needsRelaunch, relaunch } from '../../relaunch';
import { requireServiceData } from '../../service/data-mount';
import { resolvedWarning } from '../../service/resolved';

const words = z.string().optional();

const OUTDATED_SERVICE =
  'The service sets the heap limit of an earlier version, so the agent runs in a second process with the current one. Run "opsbro agent service-update", then restart the service.';

export default defineCommand({
  path: 'agent start',
  summary: 'Run the agent in the foreground.',
  options: {
    daemon: z.boolean().default(false).describe('Detach and run in the background.'),
    server: words.describe(
      'Server URL, such as wss://opsbro.example.org. Default: the joined server.',
    ),
    serverKey: words.describe(
      'Server key fingerprint, if the node was not enrolled with a join string.',
    ),
    name: words.describe('Display name, unless set on the server. Default: the host name.'),
    groups: words.describe('Node groups, such as web,db.'),
    zone: words.describe('Node zone.'),
    gossipEnabled: words.describe('Whether to gossip with other agents: true or false.'),
    gossipListen: words.describe('Gossip listen address, such as 192.0.2.7 or 0.0.0.0:6768.'),
    gossipAdvertise: words.describe('Address advertised to other members, for example behind NAT.'),
    gossipSeeds: words.describe('Members to join, such as 192.0.2.7,db-1.example.org:6768.'),
    autoDetect: z
      .boolean()
      .default(false)
      .describe('Discover members on the local network until one is joined. Default: false.'),
    gossipProfile: words.describe('Timing profile: lan, wan (slow links) or local (one host).'),
    gossipRelay: words.describe('Act as a zone relay: auto (default), always or never.'),
    gossipForgetAfter: words.describe('Retention of dead members. Default: 72h.'),
    alertsAfter: words.describe('Server downtime before agents send notifications. Default: 1m.'),
    logLevel: words.describe('Log level: debug, info, warn or error.'),
    answers: words.describe('Allowed server requests: all, checks (locally defined only) or none.'),
    packs: words.describe('Pack directory.'),
    allowlistDirectory: words.describe(
      'Directory of allowlist.yaml and force-audit, for an agent that is not the system service. Default: /etc/opsbro.',
    ),
    outboxMaxBytes: words.describe('Maximum size of unsent reports. Default: 64MiB.'),
    outboxMaxAge: words.describe('Maximum age of unsent reports. Default: 7d.'),
    storeEnabled: words.describe('Store samples locally: true or false.'),
    storeMaxBytes: words.describe(
      'Maximum size of local samples; the oldest are dropped first. Default: 128MiB.',
    ),
    collector: z
      .array(z.string())
      .optional()
      .describe('Collector setting, such as diskusage.interval=30s. Repeatable.'),
  },
  arguments: {},
  async run({ options, environment, currentDirectory, packsDirectory, out }) {
    const autoDetect = options.autoDetect ? 'true' : undefined;
    const { allowlistDirectory, ...settings } = options;
    const flags = { ...settings, autoDetect };
    const inputs = { environment, flags, currentDirectory, packsDirectory };
    const loaded = loadConfig(inputs);
    const { config, warnings } = isContainerAgent
      ? containerConfig(loaded)
      : { config: loaded, warnings: [] };
    requireServiceData(systemMachine(), config);
    if (options.daemon) {
      const { startDaemon } = await import('../../start-daemon');
      out.line(`The agent is running with pid ${await startDaemon(config.dataDirectory)}.`);
      return 0;
    }
    applyExecutableFlags();
    if (needsRelaunch()) return (await relaunch()) as ExitCode;
    if (isRelaunched()) warnings.push(OUTDATED_SERVICE);
    const resolver = await resolvedWarning(systemMachine());
    if (resolver !== undefined) warnings.push(resolver);
    warnings.push(...(await joinFromEnvironment(environment, config.dataDirectory)));
    const { runAgent } = await import('@/agent/run-agent');
    await runAgent(
      config,
      {
        settings: effectiveSettings(inputs),
        configPath: configFilePath(inputs),
        ownerDirectory: allowlistDirectory
          ? resolve(currentDirectory, allowlistDirectory)
          : undefined,
        warnings: [...configLayers(inputs).warnings, ...warnings],
      },
      {
        write: (line) => out.write(line),
        isTTY: out.isTerminal,
        colors: out.colors,
      },
    );
    return 0;
  },
});

/** @returns warnings */
async function joinFromEnvironment(
  { opsbro }: Environment,
  dataDirectory: string,
): Promise<string[]> {
  const { JOIN: text, JOIN_FILE: file } = opsbro;
  if (text === undefined && file === undefined) return [];
  forgetJoinString();
  const { joinAtStart } = await import('@/agent/uplink/enrol/join-at-start');
  return joinAtStart({
    text,
    file,
    dataDirectory,
    agentVersion: version,
    clock: systemClock,
    beforeRetry: (_error, delayMs) => sleep(delayMs),
  });
}
