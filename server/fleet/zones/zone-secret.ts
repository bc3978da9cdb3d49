import { hkdfSync } from 'node:crypto';
import { openSecretFile } from '@/server/access/identity/secret-file';

const KEY_BYTES = 32;

/**
 * The secret from which each zone key is derived with a salt. It is a file in the key directory, so
 * servers with a copy derive the same keys and the database stores none.
 */
export interface ZoneSecret {
  /** @throws {AppError} CONFLICT if the file is missing; INVALID if it is malformed */
  keyOf(zone: string, salt: Uint8Array): Uint8Array<ArrayBuffer>;
  /** Creates the file before the database's first zone key. */
  makeIfMissing(): void;
}

/** @param directory the server's data directory */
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
