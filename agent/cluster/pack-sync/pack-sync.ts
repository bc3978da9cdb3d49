import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { AgentConfig } from '@/agent/config/config';
import { syncedDirectory } from '@/agent/packs/pack-locations';
import type { PackStore } from '@/agent/packs/pack-store';
import type { AgentModule } from '@/agent/platform/agent-module';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import { parseJson } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { writeFileAtomic } from '@/common/node/atomic-file';
import type { Cluster } from '../cluster';
import { readMasterKey } from '../master-key';
import { readKeyFileIfSound } from '../transport/key-file';
import type { ZonePeers } from '../zone-peers';
import { installPack } from './install-pack';
import {
  isBundleSignedBy,
  type PackBundle,
  packFiles,
  parseBundle,
  readPacksIn,
  type SignedBundle,
  SYNCED_LEVELS,
  signBundle,
  signedBundle,
} from './pack-bundle';

const TOPIC = 'pack-sync';
const PULL_MS = 3_000;
const RETRY_REFUSED_MS = 60_000;
const PACKS_MAX = 256;

const syncCall = z.union([z.enum(['index', 'local']), z.object({ get: z.string() })]);
const bundleIndex = z.array(z.tuple([z.string().max(200), z.int()])).max(4 * PACKS_MAX);
const localPacks = z.union([z.array(packFiles).max(PACKS_MAX), z.string().max(1_024)]);

export const publication = z.object({
  level: z.enum(SYNCED_LEVELS),
  pack: packFiles.shape.pack,
  masterKeyFile: z.string(),
  withdraw: z.boolean().default(false),
});

export type Publication = z.infer<typeof publication>;

export interface PackSyncDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly config: AgentConfig;
  readonly cluster: Cluster;
  readonly peers: ZonePeers;
  readonly packStore?: PackStore | undefined;
}

/** Spreads signed packs: each node pulls newer versions from a random member. */
export class PackSync implements AgentModule {
  readonly #deps: PackSyncDeps;
  readonly #directory: string;
  readonly #bundles = new Map<string, { version: number; signed: SignedBundle }>();
  readonly #refused = new Map<string, { version: number; atMs: number; reason: string }>();
  readonly #counters = { installed: 0, refused: 0, malformed: 0 };
  readonly #job: Job;
  #installing: Promise<unknown> = Promise.resolve();

  constructor(deps: PackSyncDeps) {
    const { clock, cluster, config, log } = deps;
    this.#deps = deps;
    this.#directory = join(syncedDirectory(config.dataDirectory), 'signed');
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(this.#directory).filter((each) => each.endsWith('.json'))) {
      const signed = signedBundle.safeParse(
        parseJson(readFileSync(join(this.#directory, name), 'utf8')),
      ).data;
      const bundle = signed && parseBundle(signed);
      if (signed && bundle) this.#bundles.set(keyOf(bundle), { version: bundle.version, signed });
    }
    cluster.serve(TOPIC, ({ id }, body) => this.#respond(id, body));
    const onError = (reason: string) => log.debug('pull failed', { reason });
    this.#job = new Job({ clock, pauseMs: PULL_MS, run: () => this.#pull(), onError }).start();
  }

  /** Signs a pack of this node's own `packs/LEVEL` directory, and installs it here first. */
  async publish({ level, pack, masterKeyFile, withdraw }: Publication): Promise<void> {
    const zone = level === 'zone' ? this.#deps.peers.zone : '';
    const root = this.#ownRoot(level);
    const known = this.#bundles.get(keyOf({ level, zone, pack }));
    const files = withdraw ? known && {} : readPacksIn(root, pack)[0]?.files;
    if (files === undefined) {
      const place = withdraw ? `among the published ${level} packs` : `in ${root}`;
      throw new AppError('NOT_FOUND', `Pack ${pack} not found ${place}.`);
    }
    const version = Math.max(this.#deps.clock.wallMs(), (known?.version ?? 0) + 1);
    await this.#accept(
      signBundle({ level, zone, pack, version, files }, readMasterKey(masterKeyFile, '')),
    );
  }

  /** Publishes this node's own global and zone packs. @returns their names */
  async publishAll(): Promise<string[]> {
    const { masterKeyFile } = this.#deps.config.exec;
    if (masterKeyFile === '') {
      throw new AppError('FORBIDDEN', 'This route requires exec.masterKeyFile in agent.yaml.');
    }
    const packs = SYNCED_LEVELS.flatMap((level) =>
      readPacksIn(this.#ownRoot(level)).map(({ pack }) => ({ level, pack })),
    );
    for (const pack of packs) await this.publish({ ...pack, masterKeyFile, withdraw: false });
    return packs.map(({ level, pack }) => `${level}.${pack}`);
  }

  /** Copies another node's local packs. It never overwrites. @returns their names */
  async copyFrom(nodeId: string): Promise<string[]> {
    const packs = localPacks.safeParse(await this.#deps.peers.request(nodeId, TOPIC, 'local')).data;
    if (!Array.isArray(packs)) throw new AppError('CONFLICT', packs ?? 'Invalid response.');
    const path = this.#ownRoot('local');
    const existing = packs.find(({ pack }) => existsSync(join(path, pack)));
    if (existing !== undefined) {
      throw new AppError('CONFLICT', `${join(path, existing.pack)} exists. Remove it first.`);
    }
    for (const pack of packs) await installPack(pack, this.#optionsFor({ level: 'local', path }));
    return packs.map(({ pack }) => pack);
  }

  status(): ReturnType<AgentModule['status']> {
    const [refusal] = [...this.#refused].map(([key, { reason }]) => `Refused ${key}: ${reason}`);
    const versions = [...this.#bundles].map(([key, { version }]) => `${key} version ${version}`);
    const detail = (refusal ?? (versions.join(', ') || 'no published packs')).slice(0, 4_000);
    return { state: refusal === undefined ? 'running' : 'error', detail, counters: this.#counters };
  }

  stop(): void {
    void this.#job.stop();
  }

  #ownRoot(level: string): string {
    return join(this.#deps.config.dataDirectory, 'packs', level);
  }

  #optionsFor(place: Parameters<typeof installPack>[1]['place']) {
    const { packStore: store, config } = this.#deps;
    if (store === undefined) throw new AppError('CONFLICT', 'This agent cannot change its packs.');
    return { store, place, allowsPrograms: config.packSync.programs };
  }

  #respond(from: string, body: unknown): unknown {
    const sender = this.#deps.cluster.membership?.find(from);
    const call = syncCall.safeParse(body).data;
    if (call === undefined) this.#counters.malformed += 1;
    if (call === undefined || sender === undefined || sender.state === 'left') return undefined;
    const { zone } = sender.metadata;
    if (call === 'local') return zone === this.#deps.peers.zone ? this.#localPacks() : undefined;
    const visible = [...this.#bundles].filter(
      ([key]) => key.startsWith('global.') || key.startsWith(`zone(${zone}).`),
    );
    if (call === 'index') return visible.map(([key, { version }]) => [key, version]);
    return visible.find(([key]) => key === call.get)?.[1].signed;
  }

  #localPacks(): z.infer<typeof localPacks> {
    if (!this.#deps.config.packSync.shareLocal)
      return 'That node does not set packSync.shareLocal.';
    try {
      return readPacksIn(this.#ownRoot('local'));
    } catch (error) {
      return messageOf(error).slice(0, 1_024);
    }
  }

  /** Relays of other zones are asked too, which carries global packs down the zone tree. */
  async #pull(): Promise<void> {
    const { cluster, peers, random } = this.#deps;
    const sources = (cluster.membership?.members() ?? []).filter(
      ({ metadata, state }) =>
        state === 'alive' &&
        metadata.id !== peers.selfId &&
        (metadata.zone === peers.zone || metadata.isRelay),
    );
    const id = sources[Math.floor(random.next() * sources.length)]?.metadata.id;
    if (id === undefined) return;
    for (const [key, version] of bundleIndex.parse(await peers.request(id, TOPIC, 'index'))) {
      if (!this.#wants(key, version)) continue;
      const signed = signedBundle.parse(await peers.request(id, TOPIC, { get: key }));
      await this.#accept(signed).catch((error) => this.#refuse(key, version, messageOf(error)));
    }
  }

  #wants(key: string, version: number): boolean {
    const refused = this.#refused.get(key);
    const isRecent =
      refused?.version === version && this.#deps.clock.nowMs() - refused.atMs < RETRY_REFUSED_MS;
    return !isRecent && version > (this.#bundles.get(key)?.version ?? 0);
  }

  #refuse(key: string, version: number, reason: string): void {
    this.#counters.refused += 1;
    if (this.#refused.size >= PACKS_MAX) this.#refused.clear();
    this.#refused.set(key, { version, reason, atMs: this.#deps.clock.nowMs() });
    this.#deps.log.warn('pack refused', { pack: key, reason });
  }

  /** One at a time, so that an older version cannot overtake a newer one. */
  #accept(signed: SignedBundle): Promise<void> {
    const done = this.#installing.then(() => this.#install(signed));
    this.#installing = done.catch(() => undefined);
    return done;
  }

  async #install(signed: SignedBundle): Promise<void> {
    const { config, log } = this.#deps;
    const bundle = this.#verified(signed);
    const { level, version } = bundle;
    const key = keyOf(bundle);
    if (version <= (this.#bundles.get(key)?.version ?? 0)) return;
    if (!this.#bundles.has(key) && this.#bundles.size >= PACKS_MAX) {
      throw new AppError('BUSY', `The limit is ${PACKS_MAX} published packs.`);
    }
    await installPack(
      bundle,
      this.#optionsFor({ level, path: join(syncedDirectory(config.dataDirectory), level) }),
    );
    writeFileAtomic(
      join(this.#directory, `${encodeURIComponent(key)}.json`),
      JSON.stringify(signed),
    );
    this.#bundles.set(key, { version, signed });
    this.#refused.delete(key);
    this.#counters.installed += 1;
    log.info('pack installed', { pack: key, version });
  }

  #verified(signed: SignedBundle): PackBundle {
    const { config, peers } = this.#deps;
    const bundle = parseBundle(signed);
    if (bundle === undefined || bundle.zone !== (bundle.level === 'zone' ? peers.zone : '')) {
      throw new AppError('INVALID', 'The pack is malformed or for another zone.');
    }
    const { globalKey } = config.packSync;
    const usesGlobalKey = bundle.level === 'global' && globalKey !== '';
    const key = usesGlobalKey
      ? Buffer.from(globalKey, 'base64')
      : readKeyFileIfSound(config.dataDirectory, peers.zone)?.masterKey;
    if (key !== undefined && isBundleSignedBy(signed, key)) return bundle;
    const expected = usesGlobalKey ? 'packSync.globalKey' : "this zone's master key";
    throw new AppError('FORBIDDEN', `The pack is not signed by ${expected}.`);
  }
}

function keyOf({ level, zone, pack }: Pick<PackBundle, 'level' | 'zone' | 'pack'>): string {
  return level === 'zone' ? `zone(${zone}).${pack}` : `global.${pack}`;
}
