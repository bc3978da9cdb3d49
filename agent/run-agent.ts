import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapSpaceStatistics } from 'node:v8';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { isWindows } from '@/common/node/is-windows';
import { createLogOutput, type LogConsole, type LogOutput } from '@/common/node/log-output';
import { LogTap } from '@/common/node/log-tap';
import { startFailure } from '@/common/node/start-failure';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { NODE_NAME_LENGTH_MAX } from '@/common/protocol/session';
import { Agent } from './agent';
import { createLocalApi, type LocalApi } from './api/local/local-api';
import { type LocalServer, openLocalServer } from './api/local/local-server';
import { socketPath } from './api/local/socket-path';
import type { GossipSeams } from './cluster/cluster';
import { type Identity, openIdentity } from './cluster/identity';
import { systemGossip } from './cluster/system-gossip';
import type { Host } from './collectors/host';
import { createSystemHost } from './collectors/system-host';
import type { AgentConfig } from './config/config';
import type { EffectiveSetting } from './config/effective-settings';
import { lazyMetricApi } from './metrics/metric-api';
import { SampleStore } from './metrics/sample-store';
import { packLocations, pushedDirectory } from './packs/pack-locations';
import { PackStore, type Packs } from './packs/pack-store';
import { environmentVariables } from './platform/env';
import { trimHeap } from './platform/heap-trimmer';
import { processMeter } from './platform/process-meter';
import { version } from './platform/version';
import { protectDirectories } from './platform/windows/protect-directories';
import type { CrashLog } from './runtime/crash-log';
import { packValidators } from './runtime/pack-validators';
import { openRebootLog, type RebootLog } from './runtime/reboots/reboot-log';
import { watchCrashes } from './runtime/watch-crashes';
import { machineIds } from './uplink/enrol/machine-ids';
import { newEpoch } from './uplink/epoch';
import { type DraftRevisionDeps, withDraft } from './uplink/pushed-packs/draft-revision';
import { PackPeers } from './uplink/pushed-packs/pack-peers';
import { PushedPacks } from './uplink/pushed-packs/pushed-packs';
import { readServerFile } from './uplink/server-file';
import { createUplink } from './uplink/uplink';

/** The shutdown deadline. Unsent reports stay in the outbox. */
const STOP_MS_MAX = 5_000;

/**
 * Node's 8 KiB buffer pools fill so slowly that they reach the old generation and wait for a full
 * GC. In a gossip storm that costs a megabyte, which malloc does not release.
 */
const POOL_BYTES = 1_024;

interface ConfigSources {
  readonly settings: readonly EffectiveSetting[];
  readonly configPath: string;
  /** The directory of the enforcement allowlist. Default: `/etc/opsbro`. */
  readonly ownerDirectory?: string | undefined;
  readonly warnings: readonly string[];
}

/**
 * Runs the agent until it is stopped by a signal or through its socket.
 * @param sources the configuration sources
 * @throws {AppError} CONFLICT if another agent uses the data directory; INVALID if the directory is
 *   unusable
 */
export async function runAgent(
  config: AgentConfig,
  sources: ConfigSources,
  console: LogConsole,
): Promise<void> {
  Buffer.poolSize = POOL_BYTES;
  // The configuration file may name another directory than the command line.
  if (isWindows) protectDirectories(config.dataDirectory);
  const path = socketPath(config.dataDirectory);
  const logTap = new LogTap(systemClock);
  const output = openLog(config, console, logTap);
  const { log } = output;
  for (const reason of sources.warnings) log.warn('configuration warning', { reason });
  const server = await openLocalServer(path, log.part('local-api'));
  const host = Object.assign(createSystemHost(systemClock, config.plugins.privileged), {
    allowsUpdates: config.updates.allow.includes('install'),
  });
  const crashLog = await watchCrashes({
    clock: systemClock,
    log,
    host,
    dataDirectory: config.dataDirectory,
    bootId: machineIds(host).bootId,
  });
  try {
    await live(config, sources, { log, logTap, host, crashLog }, server);
  } finally {
    // An agent that refuses to start has printed its reason.
    crashLog.end();
    await server.close();
    await output.close();
  }
}

function openLog(
  { dataDirectory, logLevel }: AgentConfig,
  console: LogConsole,
  tap: LogTap,
): LogOutput {
  try {
    mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
    const directory = join(dataDirectory, 'log');
    return createLogOutput('agent', {
      clock: systemClock,
      level: logLevel,
      directory,
      console,
      tap,
    });
  } catch (error) {
    throw startFailure(error, dataDirectory);
  }
}

interface Surroundings {
  readonly log: Log;
  readonly logTap: LogTap;
  readonly host: Host;
  readonly crashLog: CrashLog;
}

async function live(
  config: AgentConfig,
  sources: ConfigSources,
  { log, logTap, host, crashLog }: Surroundings,
  server: LocalServer,
): Promise<void> {
  const stopAsked = stopRequest();
  const packs = new PackStore({
    clock: systemClock,
    log: log.part('packs'),
    places: packLocations(config),
    validators: packValidators,
    isCoreBundled: sources.settings.some(
      ({ parameter, source }) => parameter === 'packs' && source === 'default',
    ),
  });
  const identity = openIdentity(config.dataDirectory);
  const { dataDirectory } = config;
  const gossip = systemGossip({ clock: systemClock, log, dataDirectory });
  const places = { directory: pushedDirectory(dataDirectory), packs };
  const { wasInterrupted } = crashLog;
  const parts = {
    config,
    log,
    host,
    crashLog,
    rebootLog: await openRebootLog({ host, log, dataDirectory, wasInterrupted }),
    packs: await packs.open(),
    identity,
    gossip,
    places,
  };
  const store = openSampleStore(config, { clock: systemClock, log: log.part('store') });
  const { configPath, ownerDirectory } = sources;
  const { agent, uplink } = await createAgent({ ...parts, store, configPath, ownerDirectory });
  const pushed = new PushedPacks({
    clock: systemClock,
    log: log.part('packs'),
    ...places,
    pins: () => readServerFile(dataDirectory)?.keys ?? [],
    prepareUndo: (undone) => agent.monitoring.prepareUndo(undone),
    undo: (undone) => agent.monitoring.undoRevision(undone),
  });
  agent.monitoring.enforcement.turn.followWaves(() => pushed.isInWave());
  uplink.follow({ packs: pushed });
  const peers = new PackPeers({
    clock: systemClock,
    random: systemRandom(),
    log: log.part('packs'),
    directory: places.directory,
    cluster: agent.cluster,
    uplink,
    packs: pushed,
  });
  const api = createLocalApi({
    agent,
    packs,
    places: packLocations(config),
    ...sources,
    logTap,
    gossip,
    stop: () => stopAsked.ask('opsbro agent stop'),
    askAlerts: (request) => agent.reactions.alerts.ask(request),
    metrics: lazyMetricApi({
      store,
      clock: systemClock,
      sink: store?.follow(uplink.sink) ?? uplink.sink,
      node: () => agent.name,
      isCollector: (name) =>
        agent.operations.collectors().some(({ collector }) => collector === name),
    }),
  });
  server.serve(api);
  // Watch first, because the server may deploy packs as soon as it is connected.
  packs.watch((present) => agent.usePacks(present));
  agent.start();
  peers.start();
  const bot = await startSlackBot(config, log, api);
  const port = await startHttpPort(config, log, api);
  process.on('SIGHUP', () => void packs.reload());
  const stopTrimming = startTrimming();
  const why = await stopAsked.asked;
  crashLog.end();
  stopTrimming();
  packs.stop();
  peers.stop();
  bot?.stop();
  port?.close();
  await Promise.race([agent.stop(why).then(() => store?.stop()), timePassed(STOP_MS_MAX)]);
}

/** Without `--expose-gc` of `v8-flags.json` it does nothing. */
function startTrimming(): Cancel {
  return trimHeap({
    clock: systemClock,
    // The young generation regrows after every collection, which would trigger the next one.
    heapBytes: () =>
      getHeapSpaceStatistics()
        .filter(({ space_name }) => !space_name.startsWith('new_'))
        .reduce((sum, { space_size }) => sum + space_size, 0),
    cpuMs: processMeter().cpuMs,
    collect: () => globalThis.gc?.(),
  });
}

/** Loaded only if configured. */
async function startSlackBot({ slack: choice }: AgentConfig, log: Log, agent: LocalApi) {
  if (choice === null) return undefined;
  const { SlackBot } = await import('./api/slack/slack-bot');
  const bot = new SlackBot({ clock: systemClock, log: log.part('slack'), choice, agent });
  bot.start();
  return bot;
}

/** Loaded only if configured. */
async function startHttpPort({ http: choice }: AgentConfig, log: Log, api: LocalApi) {
  if (choice === null) return undefined;
  const { openHttpPort } = await import('./api/http-port/http-port');
  return openHttpPort({ clock: systemClock, log: log.part('http'), choice, api });
}

interface AgentParts {
  readonly config: AgentConfig;
  readonly configPath: string;
  readonly ownerDirectory: string | undefined;
  readonly log: Log;
  readonly host: Host;
  readonly crashLog: CrashLog;
  readonly rebootLog: RebootLog;
  readonly packs: Packs;
  readonly identity: Identity;
  readonly gossip: GossipSeams;
  readonly store: SampleStore | undefined;
  readonly places: DraftRevisionDeps & { readonly packs: PackStore };
}

async function createAgent({ places, ...parts }: AgentParts) {
  const { config, configPath, log, host, crashLog, packs, identity, gossip, store } = parts;
  const clock = systemClock;
  const random = systemRandom();
  const uplink = createUplink({
    clock,
    random,
    log,
    identity,
    epoch: newEpoch(clock, random),
    dataDirectory: config.dataDirectory,
    serverUrl: config.server || (readServerFile(config.dataDirectory)?.server ?? null),
    serverKey: config.serverKey,
    agentVersion: version,
    hostname: host.hostname,
    ...(config.name === '' ? {} : { name: config.name.slice(0, NODE_NAME_LENGTH_MAX) }),
    ...machineIds(host),
    outboxLimits: config.outbox,
  });
  const process = processMeter();
  const variables = environmentVariables();
  const agent = new Agent({
    clock,
    random,
    host,
    log,
    config,
    configPath,
    ownerDirectory: parts.ownerDirectory,
    version,
    uplink,
    packs,
    process,
    crashLog,
    rebootLog: parts.rebootLog,
    variables,
    gossip,
    store,
    courier: createChannelSender({ clock, programs: config.alerts.programs }),
    packStore: places.packs,
    withDraft: (draft, use) => withDraft(draft, places, use),
  });
  return { agent, uplink };
}

interface StopRequest {
  /** Resolves with the source of the stop request. */
  readonly asked: Promise<string>;
  ask(why: string): void;
}

/** A second signal terminates the process immediately. */
function stopRequest(): StopRequest {
  let ask: StopRequest['ask'] = () => undefined;
  const asked = new Promise<string>((resolve) => {
    ask = resolve;
  });
  // A relaunched agent may receive SIGTERM twice: from its parent and from the service manager.
  process.on('SIGTERM', () => ask('SIGTERM'));
  process.once('SIGINT', () => ask('SIGINT'));
  // If a parent with an IPC channel exits, nothing else would stop this agent.
  process.once('disconnect', () => ask('its launcher exited'));
  if (process.connected === false) ask('its launcher exited');
  process.channel?.unref();
  return { asked, ask };
}

function timePassed(durationMs: number): Promise<void> {
  return new Promise((resolve) => {
    systemClock.after(durationMs, resolve);
  });
}

/**
 * @returns undefined if the store is disabled or its directory is unusable; the agent runs without
 *   it
 */
function openSampleStore(
  { dataDirectory, store: { enabled, bytes } }: AgentConfig,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): SampleStore | undefined {
  if (!enabled) return undefined;
  const directory = join(dataDirectory, 'samples');
  try {
    return new SampleStore({ clock, log, directory, bytes });
  } catch (error) {
    log.error('local sample storage is unavailable', { directory, reason: messageOf(error) });
    return undefined;
  }
}
