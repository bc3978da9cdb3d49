import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { encodingWarnings } from '@/common/monitoring/body-secrets';
import type { MonitorDefinition, ProbedMonitor } from '@/common/monitoring/monitor';
import { MONITOR_PACK } from '@/common/monitoring/monitor-path';
import { type ProbeSecrets, secretNamesOf, secretsIn } from '@/common/monitoring/probe-secrets';
import { hashOfText } from '@/common/node/text-hash';
import type { BoundSecret, SecretStore } from '@/server/access/secrets/secret-store';
import type { Database } from '@/server/db/database';
import { authorisePacks } from '@/server/packs/pack-limit';
import { admitSecretChange } from '@/server/packs/rollouts/token-policy';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { DeployedMonitor } from './deployed-monitors';

const OWNER_PREFIX = 'monitor:';
/** Marks the scope of a value that is stored unencoded. Earlier versions did not encode values. */
const UNENCODED = ':unencoded';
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
  readonly clock: Clock;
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
      if (!values.has(secret))
        values.set(secret, await this.#reveal(await this.#keyOf(monitor, secret)));
    return Object.fromEntries(values);
  }

  /** The definition to probe. A secret that an earlier version stored may already be encoded. */
  async withEncoding(name: string, definition: ProbedMonitor): Promise<ProbedMonitor> {
    if (definition.type !== 'http' || definition.encode_secrets !== undefined) return definition;
    for (const secret of secretsIn(definition.body))
      if (await this.#isVerbatim(name, secret)) return { ...definition, encode_secrets: false };
    return definition;
  }

  /** About the stored secrets of its body. They never quote a value. */
  async warnings({ name, definition }: NamedMonitor): Promise<string[]> {
    if (definition.type !== 'http') return [];
    const { database, secrets } = this.#deps;
    const values = new Map<string, string>();
    for (const secret of secretsIn(definition.body)) {
      if (await this.#isVerbatim(name, secret)) return [];
      const revealed = await secrets.reveal(
        database,
        await this.#keyOf({ name, definition }, secret),
      );
      if (revealed.status === 'ok') values.set(secret, revealed.value);
    }
    return encodingWarnings(definition, Object.fromEntries(values));
  }

  async storedNames(monitor: NamedMonitor): Promise<string[]> {
    const [owner, binding] = [OWNER_PREFIX + monitor.name, bindingOf(monitor.definition)];
    const stored = await this.#deps.secrets.list(this.#deps.database, { owner });
    return stored.filter((one) => one.binding === binding).map(({ name }) => name);
  }

  /** @throws {AppError} INVALID for a secret that the monitor does not refer to */
  async save(monitor: NamedMonitor, given: ProbeSecrets, by: Actor): Promise<void> {
    const { database, clock, secrets, audit } = this.#deps;
    requireUsed(monitor, given);
    const names = Object.keys(given);
    if (names.length === 0) return;
    authorisePacks(by, [MONITOR_PACK]);
    await admitSecretChange(database, by, clock.wallMs(), 'Enter it in the dashboard.');
    const keys = await Promise.all(names.map((secret) => this.#keyOf(monitor, secret)));
    await database.transaction(async (sql) => {
      for (const key of keys) await secrets.put(sql, key, given[key.name] ?? '', by.user.name);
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
      if (definition === undefined || bindingOf(definition) !== stored.binding)
        await secrets.delete(database, stored);
    }
  }

  /** Each destination is a scope, so a running monitor keeps its secrets while an edit awaits approval. */
  async #keyOf({ name, definition }: NamedMonitor, secret: string): Promise<BoundSecret> {
    const binding = bindingOf(definition);
    const scope = (await this.#isVerbatim(name, secret)) ? binding : binding + UNENCODED;
    return { owner: OWNER_PREFIX + name, name: secret, scope, binding };
  }

  /** A replacement inherits this, because a script that rotates the secret may encode it. */
  async #isVerbatim(monitor: string, secret: string): Promise<boolean> {
    const { database, secrets } = this.#deps;
    const stored = await secrets.list(database, { owner: OWNER_PREFIX + monitor });
    return stored.some(({ name, scope }) => name === secret && !scope.endsWith(UNENCODED));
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

function bindingOf(definition: MonitorDefinition): string {
  if (definition.type !== 'http') return hashOfText('[]');
  const { servername } = definition;
  const destination = DESTINATION.map((key) => definition[key]);
  return hashOfText(JSON.stringify(servername ? [...destination, servername] : destination));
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
