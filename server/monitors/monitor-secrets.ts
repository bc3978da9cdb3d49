import { AppError } from '@/common/base/errors';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import { type ProbeSecrets, secretNamesOf } from '@/common/monitoring/probe-secrets';
import { hashOfText } from '@/common/node/text-hash';
import type { BoundSecret, SecretStore } from '@/server/access/secrets/secret-store';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { DeployedMonitor } from './deployed-monitors';

const OWNER_PREFIX = 'monitor:';
/** The keys that decide who receives a secret. Stored bindings depend on this list. */
const DESTINATION = [
  'target',
  'method',
  'headers',
  'body',
  'password',
  'bearer',
  'proxy',
  'proxy_password',
  'verify',
  'ca',
  'nodes',
  'group',
] as const;

export interface MonitorSecretsDeps {
  readonly database: Database;
  readonly secrets: SecretStore;
  readonly audit: AuditService;
}

export interface NamedMonitor {
  readonly name: string;
  readonly definition: MonitorDefinition;
}

interface UnusedSecrets {
  readonly monitors: readonly DeployedMonitor[];
  /** Monitors that keep all their secrets. */
  readonly except: ReadonlySet<string>;
  /** Later secrets are kept. */
  readonly beforeMs: number;
}

/** The values behind a monitor's `${NAME}` references, valid only for the request they were entered for. */
export class MonitorSecrets {
  readonly #deps: MonitorSecretsDeps;

  constructor(deps: MonitorSecretsDeps) {
    this.#deps = deps;
  }

  /**
   * Completes the given values with stored ones.
   * @throws {AppError} INVALID if one is unused, missing or stored for another destination
   */
  async resolve(monitor: NamedMonitor, given: ProbeSecrets = {}): Promise<ProbeSecrets> {
    requireUsed(monitor, given);
    const values = new Map(Object.entries(given));
    for (const secret of secretNamesOf(monitor.definition))
      if (!values.has(secret)) values.set(secret, await this.#reveal(keyOf(monitor, secret)));
    return Object.fromEntries(values);
  }

  async storedNames(monitor: NamedMonitor): Promise<string[]> {
    const { owner, binding } = keyOf(monitor, '');
    const stored = await this.#deps.secrets.list(this.#deps.database, { owner });
    return stored.filter((one) => one.binding === binding).map(({ name }) => name);
  }

  /** @throws {AppError} INVALID for a secret that the monitor does not refer to */
  async save(monitor: NamedMonitor, given: ProbeSecrets, by: Actor): Promise<void> {
    const { database, secrets, audit } = this.#deps;
    requireUsed(monitor, given);
    const names = Object.keys(given);
    if (names.length === 0) return;
    await database.transaction(async (sql) => {
      for (const [secret, value] of Object.entries(given))
        await secrets.put(sql, keyOf(monitor, secret), value, by.user.name);
      await audit.record(sql, {
        by,
        action: 'secret.set',
        target: OWNER_PREFIX + monitor.name,
        targetName: monitor.name,
        after: { names },
      });
    });
  }

  /** Deletes the secrets that no deployed monitor can use. */
  async deleteUnused({ monitors, except, beforeMs }: UnusedSecrets): Promise<void> {
    const { database, secrets } = this.#deps;
    const definitions = new Map(monitors.map(({ name, definition }) => [name, definition]));
    for (const stored of await secrets.list(database, { ownerPrefix: OWNER_PREFIX })) {
      const name = stored.owner.slice(OWNER_PREFIX.length);
      const definition = definitions.get(name);
      // The destination of an invalid file is unknown.
      if (definition === null || except.has(name) || stored.updatedMs >= beforeMs) continue;
      if (definition === undefined || keyOf({ name, definition }, '').binding !== stored.binding)
        await secrets.delete(database, stored);
    }
  }

  async #reveal(key: BoundSecret): Promise<string> {
    const { database, secrets } = this.#deps;
    const revealed = await secrets.reveal(database, key);
    if (revealed.status === 'ok') return revealed.value;
    if (revealed.status === 'unreadable')
      throw new AppError('INVALID', `Cannot read the secret ${key.name}. ${revealed.reason}`);
    const former = await secrets.list(database, { owner: key.owner });
    throw new AppError(
      'INVALID',
      former.some(({ name }) => name === key.name)
        ? `The request or its probing nodes changed. Enter the secret ${key.name} again.`
        : `The secret ${key.name} is not set. Enter its value for this monitor.`,
    );
  }
}

/** Each destination is a scope, so a running monitor keeps its secrets while an edit awaits approval. */
function keyOf({ name, definition }: NamedMonitor, secret: string): BoundSecret {
  const binding = hashOfText(
    JSON.stringify(definition.type === 'http' ? DESTINATION.map((key) => definition[key]) : []),
  );
  return { owner: OWNER_PREFIX + name, name: secret, scope: binding, binding };
}

function requireUsed({ definition }: NamedMonitor, given: ProbeSecrets): void {
  const used = secretNamesOf(definition);
  const unused = Object.keys(given).find((name) => !used.includes(name));
  if (unused !== undefined)
    throw new AppError(
      'INVALID',
      `The monitor does not refer to \${${unused}}. Its secrets: ${used.join(', ') || 'none'}.`,
    );
}
