import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { keyFilePath, readKeyFileIfSound, writeKeyFile } from '@/agent/cluster/transport/key-file';
import type { Cancel } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { zoneName } from '@/common/fleet/member';
import { hasErrno, unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';
import { zoneKeyName } from '@/common/node/zone-key-id';
import {
  formatStoredKey,
  type GossipSelf,
  type ModulesApplied,
  revokedIds,
  type ZoneConfig,
  type ZonesApplied,
  zoneConfig,
  zoneModules,
  zoneNodes,
} from '@/common/protocol/zone-config';
import type { ZoneFollower } from './zone-follower';

/** The last zone configuration. Keys are stored in separate files. */
const written = zoneConfig.omit({ rings: true }).extend({ keyZones: z.array(zoneName) });

/** With its zone, because an older agent may have changed zone without updating the file. */
const writtenModules = zoneModules.omit({ raftFounders: true }).extend({ zone: zoneName });

export type KnownZones = z.infer<typeof written>;

export interface ZoneStoreOptions {
  readonly dataDirectory: string;
  readonly log: Log;
  /** Sent before the server pushes its configuration. */
  readonly self: () => GossipSelf;
  /** Reported with each confirmation; undefined if unknown. */
  readonly modules?: () => ModulesApplied | undefined;
  /** @param keyZones the zones whose key files were written or removed */
  readonly onChange: (known: KnownZones, keyZones: readonly string[]) => void;
}

type Ring = ZoneConfig['rings'][number];

/**
 * Persists the server's zone configuration for starts without a server: keys in
 * `gossip/<zone>.key`, the rest in `gossip/zones.json`. Keys of zones that the server does not
 * manage are kept.
 */
export class ZoneStore implements ZoneFollower {
  readonly #options: ZoneStoreOptions;
  readonly #listeners = new Set<(applied: ZonesApplied) => void>();
  #known: KnownZones | undefined;
  /** Set once the server has sent it during this run. */
  #held: readonly string[] | undefined;
  #reported = '';

  constructor(options: ZoneStoreOptions) {
    this.#options = options;
    this.#known = this.#read();
  }

  /** Undefined until the server has sent a configuration. */
  get known(): KnownZones | undefined {
    return this.#known;
  }

  self(): GossipSelf {
    return this.#options.self();
  }

  take(payload: unknown): ZonesApplied | undefined {
    const { log } = this.#options;
    const parsed = zoneConfig.safeParse(payload);
    if (!parsed.success) {
      // Omit the parser's messages, because the values are secret.
      const places = parsed.error.issues.map(({ path }) => path.join('.'));
      log.error('invalid zones from the server', { places });
      return undefined;
    }
    try {
      this.#keep(parsed.data);
    } catch (error) {
      log.error('failed to save zone keys, keeping the previous ones', {
        reason: messageOf(error),
      });
      return undefined;
    }
    this.#held = parsed.data.rings.flatMap(({ zone, keys }) =>
      keys.map(({ bytes, state }) => formatStoredKey(zone, zoneKeyName(bytes), state)),
    );
    return this.#applied();
  }

  onApplied(listener: (applied: ZonesApplied) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reports this agent's state if it has changed. */
  selfChanged(): void {
    if (this.#held === undefined) return;
    const before = this.#reported;
    const applied = this.#applied();
    if (this.#reported === before) return;
    for (const listener of this.#listeners) listener(applied);
  }

  #applied(): ZonesApplied {
    const self = this.self();
    const modules = this.#options.modules?.();
    this.#reported = JSON.stringify([self, modules]);
    return { held: [...(this.#held ?? [])], self, ...(modules && { modules }) };
  }

  /** The list is written after adding keys and before removing them, so every listed key exists. */
  #keep({ rings, nodes, modules, revoked, ...config }: ZoneConfig): void {
    const changed = rings.filter((ring) => this.#writeRing(ring)).map(({ zone }) => zone);
    const keyZones = rings.map(({ zone }) => zone);
    const gone = (this.#known?.keyZones ?? []).filter((zone) => !keyZones.includes(zone));
    const listed = { ...config, keyZones };
    const known = {
      ...listed,
      ...(nodes && { nodes }),
      ...(modules && { modules }),
      ...(revoked && { revoked }),
    };
    if (changed.length === 0 && JSON.stringify(known) === JSON.stringify(this.#known)) return;
    const { dataDirectory, log, onChange } = this.#options;
    mkdirSync(join(dataDirectory, 'gossip'), { recursive: true, mode: 0o700 });
    writeOrRemove(nodesPathIn(dataDirectory), nodes);
    writeOrRemove(revokedPathIn(dataDirectory), revoked);
    if (modules === undefined) unlinkIfThere(modulesPathIn(dataDirectory));
    else {
      const stored = { zone: config.zone, dns: modules.dns, raft: modules.raft };
      writeFileAtomic(modulesPathIn(dataDirectory), JSON.stringify(stored));
    }
    writeFileAtomic(pathIn(dataDirectory), `${JSON.stringify(listed, null, 2)}\n`);
    for (const zone of gone) unlinkIfThere(keyFilePath(dataDirectory, zone));
    this.#known = known;
    log.info('zones received from the server', { zone: known.zone, keys: keyZones });
    onChange(known, [...changed, ...gone]);
  }

  /** @returns false when the file has these keys already */
  #writeRing({ zone, keys }: Ring): boolean {
    const { dataDirectory } = this.#options;
    const before = readKeyFileIfSound(dataDirectory, zone);
    const entries = keys.map(({ bytes, state }) => ({ zone, bytes, state }));
    if (before !== undefined && linesOf(before.entries) === linesOf(entries)) return false;
    writeKeyFile(dataDirectory, zone, { entries, masterKey: before?.masterKey });
    return true;
  }

  #read(): KnownZones | undefined {
    try {
      const { dataDirectory } = this.#options;
      const known = readKnownZones(dataDirectory);
      if (known === undefined) return undefined;
      const nodes = readIfPresent(nodesPathIn(dataDirectory), zoneNodes);
      const stored = readIfPresent(modulesPathIn(dataDirectory), writtenModules);
      const modules = stored?.zone === known.zone && { dns: stored.dns, raft: stored.raft };
      const revoked = readIfPresent(revokedPathIn(dataDirectory), revokedIds);
      return {
        ...known,
        ...(nodes && { nodes }),
        ...(modules && { modules }),
        ...(revoked && { revoked }),
      };
    } catch (error) {
      this.#options.log.warn('stored zones unreadable, waiting for the server', {
        reason: messageOf(error),
      });
      return undefined;
    }
  }
}

/**
 * The last zone configuration, if any.
 * @throws for an unreadable file
 */
export function readKnownZones(dataDirectory: string): KnownZones | undefined {
  try {
    return written.parse(JSON.parse(readFileSync(pathIn(dataDirectory), 'utf8')));
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) return undefined;
    const isDamaged = error instanceof SyntaxError || error instanceof z.ZodError;
    const why = isDamaged
      ? 'it is corrupt. Remove it; the server will resend the zones.'
      : messageOf(error);
    throw new AppError('INVALID', `${pathIn(dataDirectory)} cannot be read: ${why}`);
  }
}

function pathIn(dataDirectory: string): string {
  return join(dataDirectory, 'gossip', 'zones.json');
}

/** Separate, because an older agent rejects unknown keys in zones.json after a rollback. */
function nodesPathIn(dataDirectory: string): string {
  return join(dataDirectory, 'gossip', 'zone-nodes.json');
}

/** Separate for the same reason. */
function modulesPathIn(dataDirectory: string): string {
  return join(dataDirectory, 'gossip', 'zone-modules.json');
}

/** Separate for the same reason. */
function revokedPathIn(dataDirectory: string): string {
  return join(dataDirectory, 'gossip', 'revoked-nodes.json');
}

function writeOrRemove(path: string, value: object | undefined): void {
  if (value === undefined) unlinkIfThere(path);
  else writeFileAtomic(path, JSON.stringify(value));
}

function readIfPresent<Shape>(path: string, schema: z.ZodType<Shape>): Shape | undefined {
  return existsSync(path) ? schema.parse(JSON.parse(readFileSync(path, 'utf8'))) : undefined;
}

function linesOf(keys: readonly { readonly bytes: Uint8Array; readonly state: string }[]): string {
  return keys.map(({ bytes, state }) => `${zoneKeyName(bytes)} ${state}`).join();
}
