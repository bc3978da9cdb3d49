import { randomBytes } from 'node:crypto';
import { AppError, messageOf } from '@/common/base/errors';
import { zoneKeyName } from '@/common/node/zone-key-id';
import { formatStoredKey, KEYS_MAX, type RingKey } from '@/common/protocol/zone-config';
import type { Sql } from '@/server/db/database';
import { type DependentNode, dependentNodes } from './issued-key-store';
import type { ZoneSecret } from './zone-secret';
import {
  addKey,
  type Confirmation,
  confirmationOf,
  dropLeaving,
  listKeys,
  moveKeys,
  type StoredKey,
  type StoredZone,
} from './zone-store';

const SALT_BYTES = 16;

/** The result of advancing a key rotation. */
export type KeyProgress = 'none' | 'used' | 'retired';

/** The progress of a key rotation. */
export interface KeyChange extends Confirmation {
  /** The new key. */
  readonly key: StoredKey;
  /** Nodes that need a key that is about to be dropped. */
  readonly dependent: readonly DependentNode[];
}

/** Builds zone keyrings for agents and rotates keys. */
export class ZoneKeys {
  readonly #secret: ZoneSecret;

  constructor(secret: ZoneSecret) {
    this.#secret = secret;
  }

  /**
   * @param keys a zone's keys, oldest first; above the agent's limit, the newest are used
   * @throws {AppError} with the reason if this server cannot derive them
   */
  ringOf(keys: readonly StoredKey[]): readonly RingKey[] {
    return keys.slice(-KEYS_MAX).map((key) => ({
      bytes: this.#bytesOf(key),
      state: key.step === 'used' ? 'use' : 'accept',
    }));
  }

  /** The reason this server cannot distribute the keys; empty if it can. */
  faultOf(keys: readonly StoredKey[]): string {
    try {
      this.ringOf(keys);
      return '';
    } catch (error) {
      return messageOf(error);
    }
  }

  /**
   * Creates and activates a zone's first key.
   * @returns its ID
   */
  first(sql: Sql, zone: string, nowMs: number): Promise<string> {
    return this.#make(sql, zone, 'used', nowMs);
  }

  /**
   * Adds a key that all agents must have before any encrypts with it.
   * @returns its ID
   */
  install(sql: Sql, zone: string, nowMs: number): Promise<string> {
    return this.#make(sql, zone, 'installed', nowMs);
  }

  /** The progress of the current rotation, if any. */
  async awaited(
    sql: Sql,
    zone: Pick<StoredZone, 'name' | 'parent'>,
    keys: readonly StoredKey[],
    nowMs: number,
  ): Promise<KeyChange | undefined> {
    const installed = keys.find(({ step }) => step === 'installed');
    const leaving = keys.some(({ step }) => step === 'leaving');
    const key = installed ?? (leaving ? keys.find(({ step }) => step === 'used') : undefined);
    if (key === undefined) return undefined;
    const use = formatStoredKey(zone.name, key.id, 'use');
    const held = key === installed ? [use, formatStoredKey(zone.name, key.id, 'accept')] : [use];
    const asked = { zone: zone.name, parent: zone.parent, held, nowMs };
    const dependent = key === installed ? [] : await dependentNodes(sql, asked);
    return { ...(await confirmationOf(sql, asked)), key, dependent };
  }

  /**
   * Advances a rotation once all reporting nodes confirm. A key that is still needed is retained.
   * @param isForced skips unconfirmed nodes until they reconnect
   */
  async advance(
    sql: Sql,
    zone: Pick<StoredZone, 'name' | 'parent'>,
    { nowMs, isForced = false }: { readonly nowMs: number; readonly isForced?: boolean },
  ): Promise<KeyProgress> {
    const keys = (await listKeys(sql)).filter((key) => key.zone === zone.name);
    const change = await this.awaited(sql, zone, keys, nowMs);
    if (change === undefined || (change.awaited.length > 0 && !isForced)) return 'none';
    if (change.key.step === 'used') {
      const stored = isForced ? [] : change.dependent.map(({ keyId }) => keyId);
      return (await dropLeaving(sql, zone.name, stored)) > 0 ? 'retired' : 'none';
    }
    await moveKeys(sql, zone.name, { from: 'used', to: 'leaving', nowMs });
    await moveKeys(sql, zone.name, { from: 'installed', to: 'used', nowMs });
    return 'used';
  }

  async #make(sql: Sql, zone: string, step: StoredKey['step'], nowMs: number): Promise<string> {
    const isFirst = (await listKeys(sql)).length === 0;
    if (isFirst) this.#secret.makeIfMissing();
    const salt = new Uint8Array(randomBytes(SALT_BYTES));
    const id = zoneKeyName(this.#secret.keyOf(zone, salt));
    await addKey(sql, { zone, id, salt, step }, nowMs);
    return id;
  }

  #bytesOf({ zone, id, salt }: StoredKey): Uint8Array<ArrayBuffer> {
    const bytes = this.#secret.keyOf(zone, salt);
    if (zoneKeyName(bytes) === id) return bytes;
    throw new AppError(
      'CONFLICT',
      `Key ${id} of zone ${zone} was derived from a different "zones.secret" than the one in "server/keys": copy that folder from the server that created the key.`,
    );
  }
}
