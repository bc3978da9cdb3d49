import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import type { Cancel } from '@/common/clock';
import type { Log } from '@/common/log';
import { createCourier } from '@/common/node/delivery/courier';
import { createLogOutput, type LogConsole, type LogOutput } from '@/common/node/log-output';
import { startFailure } from '@/common/node/start-failure';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { NODE_NAME_LENGTH_MAX } from '@/common/protocol/session';
import { Agent } from './agent';
import type { GossipSeams } from './cluster/cluster';
import { systemGossip } from './cluster/system-gossip';
import { createSystemHost } from './collectors/system-host';
import type { AgentConfig } from './config/config';
import type { SettingInForce } from './config/settings-in-force';
import { machineIds } from './enrol/machine-ids';
import { environmentVariables } from './env';
import { trimHeap } from './heap-trimmer';
import { createLocalApi } from './local-api/create-local-api';
import type { LocalApi } from './local-api/local-api';
import { type LocalServer, openLocalServer } from './local-api/local-server';
import { lazyMetricApi } from './local-api/metric-api';
import { socketPath } from './local-api/socket-path';
import { packJudges } from './packs/pack-judges';
import { packPlaces, pushedDirectory } from './packs/pack-places';
import { PackStore, type Packs } from './packs/pack-store';
import { type DraftPlaces, withDraft } from './packs/pushed/draft-revision';
import { PackPeers } from './packs/pushed/pack-peers';
import { PushedPacks } from './packs/pushed/pushed-packs';
import { processMeter } from './process-meter';
import { openSampleStore } from './store/open-sample-store';
import type { SampleStore } from './store/sample-store';
import { newEpoch } from './uplink/epoch';
import { type Identity, openIdentity } from './uplink/identity';
import { readServerFile } from './uplink/server-file';
import { createUplink } from './uplink/uplink';
import { version } from './version';

/** A stop that takes longer is cut short; what is not sent by then lies in the outbox. */
const STOP_MS_MAX = 5_000;

/**
 * Node's pools of 8 KiB fill so slowly that they grow old, and wait for a full collection: a megabyte in
 * a storm of gossip, which malloc does not give back.
 */
const POOL_BYTES = 1_024;

/**
 * Runs the agent of this machine until it is told to stop, by a signal or through its socket.
 * @param settings the same as the configuration, for whoever asks where it comes from
 * @throws {AppError} CONFLICT when another agent uses the data directory; INVALID when it cannot be used
 */
export async function runAgent(
  config: AgentConfig,
  settings: readonly SettingInForce[],
  console: LogConsole,
): Promise<void> {
  Buffer.poolSize = POOL_BYTES;
  const path = socketPath(config.dataDirectory);
  const output = openLog(config, console);
  const { log } = output;
  const server = await openLocalServer(path, log.part('local-api'));
  try {
    await live(config, settings, log, server);
  } finally {
    await server.close();
    await output.close();
  }
}

function openLog({ dataDirectory, logLevel }: AgentConfig, console: LogConsole): LogOutput {
  try {
    mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
    const directory = join(dataDirectory, 'log');
    return createLogOutput('agent', { clock: systemClock, level: logLevel, directory, console });
  } catch (error) {
    throw startFailure(error, dataDirectory);
  }
}

async function live(
  config: AgentConfig,
  settings: readonly SettingInForce[],
  log: Log,
  server: LocalServer,
): Promise<void> {
  const stopAsked = stopRequest();
  const packs = new PackStore({
    clock: systemClock,
    log: log.part('packs'),
    places: packPlaces(config),
    judges: packJudges,
  });
  const identity = openIdentity(config.dataDirectory);
  const { dataDirectory } = config;
  const gossip = systemGossip({ clock: systemClock, log, dataDirectory });
  const places = { directory: pushedDirectory(dataDirectory), packs };
  const parts = { config, log, packs: await packs.open(), identity, gossip, places };
  const store = openSampleStore(config, { clock: systemClock, log: log.part('store') });
  const { agent, uplink } = await createAgent({ ...parts, store });
  const pushed = new PushedPacks({
    clock: systemClock,
    log: log.part('packs'),
    ...places,
    pins: () => readServerFile(dataDirectory)?.keys ?? [],
    undo: (undone) => agent.monitoring.undoRevision(undone),
  });
  uplink.follow({ packs: pushed });
  const peers = new PackPeers({
    ...{ clock: systemClock, random: systemRandom(), log: log.part('packs') },
    ...{ directory: places.directory, cluster: agent.cluster, uplink, packs: pushed },
  });
  const api = createLocalApi({
    agent,
    packs,
    places: packPlaces(config),
    settings,
    gossip,
    stop: () => stopAsked.ask('opsbro agent stop'),
    askAlerts: (request) => agent.reactions.alerts.ask(request),
    metrics: lazyMetricApi({
      store,
      clock: systemClock,
      sink: store?.follow(uplink.sink) ?? uplink.sink,
      node: () => agent.name,
      isCollector: (name) => agent.collectors().some(({ collector }) => collector === name),
    }),
  });
  server.serve(api);
  // First, since the server may hand out others as soon as it is heard.
  packs.watch((present) => agent.usePacks(present));
  agent.start();
  peers.start();
  const bot = await startSlackBot(config, log, api);
  const port = await startHttpPort(config, log, api);
  process.on('SIGHUP', () => void packs.reload());
  const stopTrimming = startTrimming();
  const why = await stopAsked.asked;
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
    heapBytes: () => getHeapStatistics().total_heap_size,
    cpuMs: processMeter().cpuMs,
    collect: () => globalThis.gc?.(),
  });
}

/** Loaded only where somebody wants it. */
async function startSlackBot({ slack: choice }: AgentConfig, log: Log, agent: LocalApi) {
  if (choice === null) return undefined;
  const { SlackBot } = await import('./slack/slack-bot');
  const bot = new SlackBot({ clock: systemClock, log: log.part('slack'), choice, agent });
  bot.start();
  return bot;
}

/** Loaded only where somebody wants it. */
async function startHttpPort({ http: choice }: AgentConfig, log: Log, api: LocalApi) {
  if (choice === null) return undefined;
  const { openHttpPort } = await import('./http-port/http-port');
  return openHttpPort({ clock: systemClock, log: log.part('http'), choice, api });
}

interface AgentParts {
  readonly config: AgentConfig;
  readonly log: Log;
  readonly packs: Packs;
  readonly identity: Identity;
  readonly gossip: GossipSeams;
  readonly store: SampleStore | undefined;
  readonly places: DraftPlaces;
}

async function createAgent({ places, ...parts }: AgentParts) {
  const { config, log, packs, identity, gossip, store } = parts;
  const clock = systemClock;
  const random = systemRandom();
  const host = createSystemHost(clock);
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
    version,
    uplink,
    packs,
    process,
    variables,
    gossip,
    store,
    courier: createCourier({ clock, programs: config.alerts.programs }),
    withDraft: (draft, use) => withDraft(draft, places, use),
  });
  return { agent, uplink };
}

interface StopRequest {
  /** Resolves with who asked. */
  readonly asked: Promise<string>;
  ask(why: string): void;
}

/** A second signal, from somebody who lost patience, ends the process where it stands. */
function stopRequest(): StopRequest {
  let ask: StopRequest['ask'] = () => undefined;
  const asked = new Promise<string>((resolve) => {
    ask = resolve;
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => ask(signal));
  // Whoever started this agent with a channel and is gone leaves nobody who would stop it.
  process.once('disconnect', () => ask('its launcher is gone'));
  process.channel?.unref();
  return { asked, ask };
}

function timePassed(durationMs: number): Promise<void> {
  return new Promise((resolve) => {
    systemClock.after(durationMs, resolve);
  });
}
