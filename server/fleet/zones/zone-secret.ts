import { hkdfSync } from 'node:crypto';
import { openSecretFile } from '@/server/access/identity/secret-file';

const KEY_BYTES = 32;

/**
 * From what the keys of all zones follow, by a salt each: one file beside the server's other keys, so
 * that servers with a copy of that folder have the same, and the database has none of them.
 */
export interface ZoneSecret {
  /**
   * @throws {AppError} CONFLICT where the file is missing, INVALID where it holds something else
   */
  keyOf(zone: string, salt: Uint8Array): Uint8Array<ArrayBuffer>;
  /** Makes the file, for the first key that a database has. */
  makeIfMissing(): void;
}

/** @param directory the server's part of the data directory */
export function openZoneSecret(directory: string): ZoneSecret {
  const purpose = 'from which zone keys are derived';
  const file = openSecretFile({ directory, name: 'zones.secret', purpose });
  return {
    keyOf(zone, salt) {
      const info = `opsbro zone key v1|${zone}`;
      return new Uint8Array(hkdfSync('sha256', file.read(), salt, info, KEY_BYTES));
    },
    makeIfMissing: () => file.makeIfMissing(),
  };
}
