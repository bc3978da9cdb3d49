import { AppError } from '@/common/base/errors';
import type { DeviceSettings } from '@/common/monitoring/devices/device';
import { type SnmpCredentials, snmpCredentials } from '@/common/monitoring/devices/snmp-target';
import type { BoundSecret, SecretStore } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';

interface Destination {
  readonly nodeId: string;
  readonly settings: DeviceSettings;
}

/** A device's credentials, valid only for the address and polling nodes that they were entered for. */
export class DeviceCredentials {
  readonly #secrets: SecretStore;

  constructor(secrets: SecretStore) {
    this.#secrets = secrets;
  }

  save(sql: Sql, device: Destination, credentials: SnmpCredentials, by: string): Promise<void> {
    return this.#secrets.put(sql, keyOf(device), JSON.stringify(credentials), by);
  }

  /** @throws {AppError} INVALID if they are unreadable or were entered for another destination */
  async reveal(sql: Sql, device: Destination): Promise<SnmpCredentials> {
    const revealed = await this.#secrets.reveal(sql, keyOf(device));
    if (revealed.status === 'ok') return snmpCredentials.parse(JSON.parse(revealed.value));
    throw new AppError(
      'INVALID',
      revealed.status === 'unreadable'
        ? `Cannot read the credentials. ${revealed.reason}`
        : 'The address or the polling nodes changed. Enter the credentials again.',
    );
  }
}

/** Removing a node deletes the secrets of its scope. */
function keyOf({ nodeId, settings: { address, nodes, group } }: Destination): BoundSecret {
  const binding = JSON.stringify([address, [...nodes].sort(), group]);
  return { owner: 'device', name: 'credentials', scope: `node:${nodeId}`, binding };
}
