import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Agent } from '@/agent/agent';
import { openIdentity } from '@/agent/cluster/identity';
import { systemGossip } from '@/agent/cluster/system-gossip';
import { createSystemHost } from '@/agent/collectors/system-host';
import { resolveConfig } from '@/agent/config/config';
import { packLocations, pushedDirectory } from '@/agent/packs/pack-locations';
import { PackStore } from '@/agent/packs/pack-store';
import { processMeter } from '@/agent/platform/process-meter';
import { packValidators } from '@/agent/runtime/pack-validators';
import { newEpoch } from '@/agent/uplink/epoch';
import { withDraft } from '@/agent/uplink/pushed-packs/draft-revision';
import { PackPeers } from '@/agent/uplink/pushed-packs/pack-peers';
import { PushedPacks } from '@/agent/uplink/pushed-packs/pushed-packs';
import type { RolledBackRevision } from '@/agent/uplink/pushed-packs/rolled-back-revision';
import { createUplink, type Uplink } from '@/agent/uplink/uplink';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { deploymentApplied } from '../support/deployment-applied';
import { runDirectory } from '../support/leaks/temporary-directory';
import { QuietLog } from '../support/quiet-log';
import type { TestServer } from '../support/test-server';

interface Member {
  readonly agent: Agent;
  readonly store: PackStore;
  readonly directory: string;
  readonly uplink: Uplink;
  readonly packs: PushedPacks;
  readonly peers: PackPeers;
}

interface Joining {
  /** The URL through which it reaches the server. */
  readonly url?: string;
  /** The data directory of an earlier agent. */
  readonly directory?: string;
  /** Replaces the built-in packs. */
  readonly packsDirectory?: string;
  readonly log?: Log;
}

/** Without services, as for a server in another process, only enrolled agents can join. */
type FleetServer = Pick<TestServer, 'url' | 'fingerprint'> & Partial<Pick<TestServer, 'services'>>;

/** Runs at ten times real speed, to shorten 30-second waits. */
const hurried: Clock = {
  ...systemClock,
  nowMs: () => systemClock.nowMs() * 10,
  after: (delayMs, callback) => systemClock.after(delayMs / 10, callback),
};

/** Full agents in one process, each with its own directory, that receive packs from a server. */
export class SmallFleet implements AsyncDisposable {
  readonly log = new QuietLog();
  /** Directory of the shared enforcement allowlist. */
  readonly owner = mkdtempSync(join(tmpdir(), 'opsbro-owner-'));
  readonly #server: FleetServer;
  readonly #members: Member[] = [];

  constructor(server: FleetServer) {
    this.#server = server;
  }

  /** @returns the id of its node */
  async add(hostname: string): Promise<string> {
    const { agent } = await this.join(hostname);
    return agent.info().nodeId;
  }

  async join(hostname: string, { url = this.#server.url, ...before }: Joining = {}) {
    const directory = before.directory ?? mkdtempSync(join(tmpdir(), 'opsbro-fleet-'));
    const identity = openIdentity(directory);
    const { nodeId, publicKey } = identity;
    if (before.directory === undefined) {
      await this.#server.services?.nodes.enrol({ id: nodeId, hostname, publicKey });
    }
    const [clock, random, log] = [systemClock, systemRandom(), before.log ?? this.log];
    const { packsDirectory = packsWithoutChecks() } = before;
    const places = { dataDirectory: directory, packsDirectory };
    const usual = resolveConfig([], places);
    // With a zone key it would otherwise listen on all interfaces.
    const config = {
      ...usual,
      gossip: { ...usual.gossip, listen: { host: '127.0.0.1', port: null } },
    };
    const store = new PackStore({
      clock,
      log,
      places: packLocations(config),
      validators: packValidators,
    });
    const uplink = createUplink({
      ...{ clock, random, log, identity, hostname, dataDirectory: directory },
      epoch: newEpoch(clock, random),
      serverUrl: url,
      serverKey: this.#server.fingerprint,
      agentVersion: '0.0.0-test',
      bootId: hostname,
      machineId: hostname,
    });
    const drafts = { directory: pushedDirectory(directory), packs: store };
    const agent = new Agent({
      ...{ clock, random, log, config, uplink, version: '0.0.0-test' },
      host: createSystemHost(clock),
      packs: await store.open(),
      store: undefined,
      gossip: systemGossip({ clock, log, dataDirectory: directory }),
      courier: createChannelSender({ clock }),
      process: processMeter(),
      variables: {},
      ownerDirectory: this.owner,
      withDraft: (draft, use) => withDraft(draft, drafts, use),
    });
    const pins = () => [this.#server.fingerprint];
    const pushed = {
      ...{ clock, log, pins, ...drafts },
      prepareUndo: (undone: RolledBackRevision) => agent.monitoring.prepareUndo(undone),
      undo: (undone: RolledBackRevision) => agent.monitoring.undoRevision(undone),
    };
    const packs = new PushedPacks(pushed);
    agent.monitoring.enforcement.turn.followWaves(() => packs.isInWave());
    uplink.follow({ packs });
    store.watch((present) => agent.usePacks(present));
    const { cluster } = agent;
    const ofPeers = { random, log, directory: drafts.directory, cluster, uplink, packs };
    const peers = new PackPeers({ ...ofPeers, clock: hurried });
    agent.start();
    peers.start();
    const member: Member = { agent, store, directory, uplink, packs, peers };
    this.#members.push(member);
    return member;
  }

  /** Stops the agent and keeps its directory. */
  async end(member: Member): Promise<void> {
    member.store.stop();
    member.peers.stop();
    await member.agent.stop('the test is over');
    // The agent does not wait for a pass in progress, which would recreate its directory.
    await member.agent.monitoring.compliance.settled();
    await deploymentApplied(member.packs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const member of this.#members) {
      await this.end(member);
      rmSync(member.directory, { recursive: true, force: true });
    }
    rmSync(this.owner, { recursive: true, force: true });
  }
}

/** Built-in checks would evaluate the test host, which may be busy or full. */
function packsWithoutChecks(): string {
  const directory = mkdtempSync(join(runDirectory(), 'opsbro-packs-'));
  for (const pack of ['linux', 'system', 'snmp', 'redis', 'mail']) {
    mkdirSync(join(directory, pack));
    for (const name of readdirSync(join('packs', pack)))
      if (name !== 'checks' && name !== 'compliance')
        symlinkSync(resolve('packs', pack, name), join(directory, pack, name));
  }
  return directory;
}
