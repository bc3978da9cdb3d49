import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { type ParameterDefinition, parameterMismatch } from '@/common/base/parameter';
import { secretCommandsOf } from '@/common/node/secret-commands';
import { secretDownloadsOf } from '@/common/node/secret-downloads';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import type { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import {
  BINARY_MARK,
  type PackSecret,
  type PackSecretKey,
  type PackSecretRow,
} from '@/common/packs/parameters/pack-secret';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import {
  destinationOf,
  destinationText,
  type SecretDestination,
} from '@/common/packs/parameters/secret-destination';
import { secretFilesOf } from '@/common/packs/parameters/secret-files';
import type { SecretStore } from '@/server/access/secrets/secret-store';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { authoriseHostChange, type RuleAction } from '../authorise-rules';
import { checkZone } from '../commit-revision';
import { authorisePacks } from '../pack-limit';
import {
  DeployedParameters,
  findPackNodes,
  nodeOfScope,
  type PackNode,
} from '../parameter-queries';
import { lockRevisions } from '../revision-store';
import { admitSecretChange } from '../rollouts/token-policy';
import { listFileSecrets } from './file-secrets';
import { forgetReplaced, keepReplaced } from './replaced-secrets';
import {
  assignSecrets,
  bindingOf,
  listPackSecrets,
  OWNER_PREFIX,
  PREVIOUS_OWNER_PREFIX,
  type StoredSecret,
  withNeed,
} from './secret-assignment';
import { findRuleTexts } from './secret-queries';

export interface PackSecretDeps {
  readonly clock: Clock;
  readonly database: Database;
  readonly secrets: SecretStore;
  readonly audit: AuditService;
  readonly bus: Bus;
}

export interface PackSecretService {
  /** @param pack by default all packs */
  list(pack?: string): Promise<PackSecretRow[]>;
  /** @returns the scope as stored, and the destinations that the secret is bound to */
  set(secret: PackSecret, by: Actor): Promise<SavedSecret>;
  /** @throws {AppError} NOT_FOUND */
  remove(key: PackSecretKey, by: Actor): Promise<void>;
}

type SavedSecret = Pick<PackSecretRow, 'scope' | 'destinations'>;

/** Write-only values of secret pack parameters. */
export function createPackSecretService(deps: PackSecretDeps): PackSecretService {
  const { database, secrets, audit, bus } = deps;
  function announce(): void {
    bus.publish({ kind: 'packs', scope: GLOBAL_SCOPE });
    bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }
  return {
    list: async (pack) => (await listRows(deps)).filter((row) => row.pack === (pack ?? row.pack)),

    async set(secret, by) {
      const saved = await database.transaction((sql) => saveSecret(sql, deps, secret, by));
      announce();
      return saved;
    },

    async remove({ pack, name, scope: typed }, by) {
      authorisePacks(by, [pack]);
      await database.transaction(async (sql) => {
        // A concurrent rollback must not bring it back.
        await lockRevisions(sql);
        const scope = storedScope(typed, await nodeOfScope(sql, typed));
        // The secret of a wider scope would replace it in its files.
        const bound = (await listPackSecrets(sql, OWNER_PREFIX))
          .filter((each) => each.pack === pack && each.name === name && each.scope === scope)
          .flatMap(({ destinations }) => destinations);
        authoriseFiles(bound, by, deps.clock.wallMs());
        await admitSecretChange(sql, by, deps.clock.wallMs(), 'Remove it in the dashboard.');
        await forgetReplaced(sql, secrets, { pack, name, scope });
        await secrets.delete(sql, { owner: PREVIOUS_OWNER_PREFIX + pack, name, scope });
        if ((await secrets.delete(sql, { owner: OWNER_PREFIX + pack, name, scope })) === 0) {
          throw new AppError(
            'NOT_FOUND',
            `No secret ${pack}.${name} is stored for ${scopeLabel(typed)}. To remove one from a pack file, unset the parameter.`,
          );
        }
        await audit.record(sql, {
          by,
          action: 'packs.remove-secret',
          ...auditTarget(pack, name),
          before: { scope },
        });
      });
      announce();
    },
  };
}

/**
 * Binds a secret to the targets of the newest revisions, in the caller's transaction.
 * @param revision the global revision that deploys it, and whose rollback reverts it
 * @throws {AppError} NOT_FOUND for an unknown secret or scope; INVALID for an invalid value
 */
export async function saveSecret(
  sql: Sql,
  { clock, secrets, audit }: Pick<PackSecretDeps, 'clock' | 'secrets' | 'audit'>,
  { revision, ...given }: PackSecret & { readonly revision?: number },
  by: Actor,
): Promise<SavedSecret> {
  const { pack, name } = given;
  const { scope, value, bound } = await bindSecret(sql, given, by);
  authoriseFiles(bound, by, clock.wallMs());
  if (revision === undefined)
    await admitSecretChange(sql, by, clock.wallMs(), 'Deploy it in waves (--waves).');
  await recordReplaced(sql, secrets, { pack, name, scope }, revision);
  const secret = { owner: OWNER_PREFIX + pack, name, scope, binding: bindingOf(bound) };
  const before = (await secrets.list(sql, secret)).find(
    (each) => each.name === name && each.scope === scope,
  );
  const replaced =
    before && before.binding !== secret.binding ? await secrets.reveal(sql, before) : undefined;
  const owner = PREVIOUS_OWNER_PREFIX + pack;
  if (before && replaced?.status === 'ok')
    await secrets.put(sql, { ...before, owner }, replaced.value, before.updatedBy);
  await secrets.put(sql, secret, value, by.user.name);
  const after = { scope, destinations: [...new Set(bound.map(destinationText))] };
  await audit.record(sql, { by, action: 'packs.set-secret', ...auditTarget(pack, name), after });
  return after;
}

/** Whether storing this secret would change neither its value nor its destinations. */
export async function isSecretStored(
  sql: Sql,
  secrets: SecretStore,
  given: PackSecret,
  by: Actor,
): Promise<boolean> {
  const { scope, value, bound } = await bindSecret(sql, given, by);
  const stored = (await secrets.list(sql, { owner: OWNER_PREFIX + given.pack })).find(
    (each) => each.name === given.name && each.scope === scope,
  );
  if (stored?.binding !== bindingOf(bound)) return false;
  const revealed = await secrets.reveal(sql, stored);
  return revealed.status === 'ok' && revealed.value === value;
}

/** Validates a secret, and returns its scope, value and destinations as they are stored. */
async function bindSecret(
  sql: Sql,
  { pack, name, scope: typed, ...given }: PackSecret,
  by: Actor,
): Promise<{ scope: string; value: string; bound: SecretDestination[] }> {
  authorisePacks(by, [pack]);
  const value = storedValue(`${pack}.${name}`, given);
  await lockRevisions(sql);
  if (typed.startsWith('zone:')) await checkZone(sql, typed);
  const node = await nodeOfScope(sql, typed);
  const scope = storedScope(typed, node);
  const deployed = new DeployedParameters(sql);
  const bound: SecretDestination[] = [];
  for (const zone of await zonesOf(sql, node)) {
    const layers = await deployed.layers(pack, zone);
    const values = layers.valuesOn(node);
    const definition = secretDefinition(layers, pack, name);
    const texts = await findRuleTexts(sql, pack, zone);
    const files = secretFilesOf(name, texts, values);
    if (given.encoding !== undefined && files.length === 0) {
      const message = `${pack}.${name}: a binary secret can only be written to a file, and no deployed rule or generator writes this one. Deploy the rule first, or store text.`;
      throw new AppError('INVALID', message);
    }
    const publicValue = (each: string): unknown =>
      layers.secrets.includes(each) ? undefined : values(each);
    const targets = [
      ...files,
      ...secretCommandsOf(name, texts, publicValue),
      ...secretDownloadsOf(name, texts, publicValue),
    ];
    validateValue(`${pack}.${name}`, { multiline: targets.length > 0, ...definition }, value);
    bound.push(destinationOf(name, layers.definitions, values, targets));
  }
  return { scope, value, bound };
}

/** A value that is replaced at once may have leaked, so no rollback brings an earlier one back. */
async function recordReplaced(
  sql: Sql,
  secrets: SecretStore,
  key: PackSecretKey,
  revision: number | undefined,
): Promise<void> {
  if (revision === undefined) await forgetReplaced(sql, secrets, key);
  else if (!(await keepReplaced(sql, secrets, key, revision))) {
    const message = `The server cannot decrypt the current value of ${key.pack}.${key.name}, so it could not roll back. Store the secret without waves.`;
    throw new AppError('CONFLICT', message);
  }
}

function storedValue(
  label: string,
  { value, encoding }: Pick<PackSecret, 'value' | 'encoding'>,
): string {
  if (encoding === undefined || value === '') return value;
  if (Buffer.from(value, 'base64').toString('base64') === value) return BINARY_MARK + value;
  throw new AppError('INVALID', `${label}: expected Base64 with padding, on one line.`);
}

/** A secret that rules write changes hosts, like the rules' other parameters. */
export function authoriseFiles(
  bound: readonly SecretDestination[],
  by: Actor,
  nowMs: number,
  action: RuleAction = 'deploy',
): void {
  if (bound.every(({ files }) => files === undefined)) return;
  authoriseHostChange(by, nowMs, { action, why: 'rules use this secret' });
}

function storedScope(typed: string, { id }: PackNode): string {
  return id === '' ? typed : `node:${id}`;
}

function auditTarget(pack: string, name: string): { target: string; targetName: string } {
  return { target: `secret:${pack}.${name}`, targetName: `${pack}.${name}` };
}

/** A group inherits targets from the zone of each member. */
async function zonesOf(
  sql: Sql,
  { id, zone, groups: [group] }: PackNode,
): Promise<Iterable<string>> {
  if (id !== '' || group === undefined) return [zone];
  const members = (await findPackNodes(sql)).filter(({ groups }) => groups.includes(group));
  return new Set(['', ...members.map((member) => member.zone)]);
}

function secretDefinition(
  { definitions, secrets, plain }: LayeredParameters,
  pack: string,
  name: string,
): ParameterDefinition {
  const definition = plain.has(name) ? undefined : definitions.get(name);
  if (definition?.secret && definition.type === 'string' && !definition.program) return definition;
  if (definition?.secret) {
    throw new AppError(
      'INVALID',
      `${pack}.${name} cannot be stored: it must have the type string and not name a program.`,
    );
  }
  throw new AppError(
    'NOT_FOUND',
    secrets.length === 0
      ? `Pack ${pack} not found, or it has no secret parameters. Deploy the pack first, or both together with "opsbro packs push FOLDER --secret-file ${pack}.${name}=FILE".`
      : `${name} is not a secret of the pack ${pack}; expected ${secrets.join(' or ')}.`,
  );
}

function validateValue(label: string, definition: ParameterDefinition, value: string): void {
  const expected = parameterMismatch(definition, value);
  if (expected !== undefined) throw new AppError('INVALID', `${label}: expected ${expected}.`);
  const lines = value.split(/\r\n?|\n/);
  if (lines.length > 1 && !definition.multiline) {
    throw new AppError('INVALID', `${label}: expected one line, found ${lines.length}.`);
  }
  if (definition.referenced_by !== undefined) validateAssignments(label, lines);
}

function validateAssignments(label: string, lines: readonly string[]): void {
  const names = lines.map((line) => /^([\w-]+)=/.exec(line)?.[1]);
  for (const [index, name] of names.entries()) {
    const invalid = (problem: string): AppError =>
      new AppError('INVALID', `${label}, line ${index + 1}: ${problem}.`);
    if (name === undefined) {
      if (!/^(?:#|\s*$)/.test(lines[index] ?? '')) throw invalid('expected NAME=value');
    } else if (names.indexOf(name) < index)
      throw invalid(`${name} is already set on line ${names.indexOf(name) + 1}`);
  }
}

async function listRows({ database, secrets }: PackSecretDeps): Promise<PackSecretRow[]> {
  const needed = (await withNeed(database, await assignSecrets(database))).filter(
    ({ isNeeded }) => isNeeded,
  );
  const names = new Map(
    (await findPackNodes(database)).map(({ id, name }) => [`node:${id}`, `node:${name}`]),
  );
  const rowOf = ({
    pack,
    name,
    scope,
    updatedMs,
    updatedBy,
    destinations,
  }: StoredSecret): PackSecretRow => ({
    pack,
    name,
    scope,
    updatedMs,
    updatedBy,
    isInFile: true,
    nodes: [],
    withheld: [],
    label: scopeLabel(names.get(scope) ?? scope),
    destinations: destinations.map(destinationText),
  });
  const rows: PackSecretRow[] = [];
  for (const stored of await listPackSecrets(database, OWNER_PREFIX)) {
    const revealed = await secrets.reveal(database, stored);
    const results = needed
      .filter(
        ({ secret: { pack, name, scope } }) =>
          pack === stored.pack && name === stored.name && scope === stored.scope,
      )
      .map(({ node, problem }) => ({
        node: node.name,
        reason: revealed.status === 'unreadable' ? revealed.reason : problem,
      }));
    rows.push({
      ...rowOf(stored),
      isInFile: false,
      nodes: results.filter(({ reason }) => reason === '').map(({ node }) => node),
      withheld: results.filter(({ reason }) => reason !== ''),
    });
  }
  return [...rows, ...(await listFileSecrets(database)).map(rowOf)];
}
