import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import type { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import type { PackSecretKey } from '@/common/packs/parameters/pack-secret';
import { matchingScopes } from '@/common/packs/parameters/parameter-scope';
import {
  changedTargets,
  isForFilesOnly,
  referringEntries,
  type SecretDestination,
  secretDestination,
  withheldText,
} from '@/common/packs/parameters/secret-destination';
import { listSecrets, type SecretMetadata } from '@/server/access/secrets/secret-store';
import type { Sql } from '@/server/db/database';
import {
  DeployedParameters,
  type DraftChanges,
  findPackNodes,
  type PackNode,
  ZONE_LEVEL,
} from '../parameter-queries';
import { findOpenRollout, findPackUse, findTargetRevisions, type PackUse } from './secret-queries';

export const OWNER_PREFIX = 'pack:';
/** The value for the previous destination, which a rollout or a rollback still needs. */
export const PREVIOUS_OWNER_PREFIX = 'pack-previous:';

export interface StoredSecret extends SecretMetadata {
  readonly pack: string;
  readonly destinations: SecretDestination[];
}

export async function listPackSecrets(sql: Sql, ownerPrefix: string): Promise<StoredSecret[]> {
  return (await listSecrets(sql, { ownerPrefix })).map((secret) => ({
    ...secret,
    pack: secret.owner.slice(ownerPrefix.length),
    destinations: secretDestination.array().parse(JSON.parse(secret.binding)),
  }));
}

/** Followed by `FROM-UNTIL:PACK`, so that the encryption also authenticates the revisions. */
export const REPLACED_OWNER_PREFIX = 'pack-replaced:';

/**
 * The value that a global revision replaced. Each secret has at most one. Without destinations, it
 * records that the secret did not exist.
 */
export interface ReplacedSecret extends StoredSecret {
  /** The first revision that had this value; 0 if it was stored outside revisions. */
  readonly fromRevision: number;
  /** The revision that replaced it. */
  readonly untilRevision: number;
}

export async function listReplacedSecrets(sql: Sql): Promise<ReplacedSecret[]> {
  return (await listSecrets(sql, { ownerPrefix: REPLACED_OWNER_PREFIX })).map((secret) => {
    const [, from, until, pack = ''] = /:(\d+)-(\d+):(.*)$/.exec(secret.owner) ?? [];
    const destinations = secretDestination.array().parse(JSON.parse(secret.binding));
    return {
      ...secret,
      pack,
      destinations,
      fromRevision: Number(from),
      untilRevision: Number(until),
    };
  });
}

export function isSameSecret(one: PackSecretKey, other: PackSecretKey): boolean {
  return one.pack === other.pack && one.name === other.name && one.scope === other.scope;
}

export function bindingOf(destinations: readonly SecretDestination[]): string {
  return `[${[...new Set(destinations.map((each) => JSON.stringify(each)))].sort().join()}]`;
}

/** The secret with the narrowest scope that includes a node. */
export interface SecretAssignment {
  readonly node: PackNode;
  readonly secret: StoredSecret;
  /** Why it is withheld; empty if it is not. */
  readonly problem: string;
  /** For a secret that targets refer to: their list, and whether a deployed entry does. */
  readonly reference?: { readonly list: string; readonly exists: boolean } | undefined;
}

/**
 * @param only by default all active nodes
 * @param side treats all nodes as before or after their wave
 */
export async function assignSecrets(
  sql: Sql,
  only?: PackNode,
  draft?: DraftChanges,
  side?: 'before' | 'after',
): Promise<SecretAssignment[]> {
  const stored = await listPackSecrets(sql, OWNER_PREFIX);
  const beforeWave = await findSecretsBeforeWave(sql, stored);
  if (stored.length === 0 && beforeWave === undefined) return [];
  const secretsAt = (revision: number | undefined): readonly StoredSecret[] => {
    const isBefore = side === undefined ? revision === beforeWave?.base : side === 'before';
    return (isBefore && beforeWave?.secrets) || stored;
  };
  const previous = await listPackSecrets(sql, PREVIOUS_OWNER_PREFIX);
  const deployed = new DeployedParameters(sql, draft);
  const nodes = only === undefined ? await findPackNodes(sql) : [only];
  const assignments: SecretAssignment[] = [];
  for (const zone of new Set(nodes.map((node) => node.zone))) {
    const members = nodes.filter((node) => node.zone === zone);
    const ids = members.map(({ id }) => id);
    const ofGlobal = await findTargetRevisions(sql, GLOBAL_SCOPE, ids);
    const ofZone = await findTargetRevisions(sql, scopeOfZone(zone), ids);
    for (const node of members) {
      const revisions = { global: ofGlobal.get(node.id), zone: ofZone.get(node.id) };
      for (const secret of narrowest(secretsAt(revisions.global), node)) {
        const layers = await deployed.layers(secret.pack, zone, revisions);
        const reference = referenceTo(secret.name, node, layers);
        assignments.push(
          ...assign(node, secret, layers, previous).map((each) => ({ ...each, reference })),
        );
      }
    }
  }
  return assignments;
}

/** The secrets of the nodes that still run the base of a rollout; undefined unless it changes any. */
async function findSecretsBeforeWave(
  sql: Sql,
  stored: readonly StoredSecret[],
): Promise<{ readonly base: number; readonly secrets: readonly StoredSecret[] } | undefined> {
  const all = await listReplacedSecrets(sql);
  const rollout = all.length === 0 ? undefined : await findOpenRollout(sql, GLOBAL_SCOPE);
  const replaced = all.filter(({ untilRevision }) => untilRevision === rollout?.firstRevision);
  if (rollout === undefined || replaced.length === 0) return undefined;
  const unchanged = stored.filter((one) => !replaced.some((other) => isSameSecret(one, other)));
  const former = replaced.filter(({ destinations }) => destinations.length > 0);
  return { base: rollout.base, secrets: [...unchanged, ...former] };
}

function referenceTo(
  name: string,
  node: PackNode,
  layers: LayeredParameters,
): SecretAssignment['reference'] {
  const list = layers.definitions.get(name)?.referenced_by;
  return list === undefined
    ? undefined
    : { list, exists: referringEntries(layers.valuesOn(node)(list)).length > 0 };
}

function narrowest(stored: readonly StoredSecret[], node: PackNode): Iterable<StoredSecret> {
  const wide = [GLOBAL_SCOPE, scopeOfZone(node.zone)].flatMap((wanted) =>
    stored.filter(({ scope }) => scope === wanted),
  );
  // Only the ID counts, because a node can choose its name.
  const matching = [...wide, ...matchingScopes(stored, { ...node, name: '' })];
  return new Map(matching.map((secret) => [`${secret.pack} ${secret.name}`, secret])).values();
}

function assign(
  node: PackNode,
  secret: StoredSecret,
  layers: LayeredParameters,
  previous: readonly StoredSecret[],
): SecretAssignment[] {
  const { pack, name, scope } = secret;
  if (!layers.definitions.has(name)) return [];
  if (scope === GLOBAL_SCOPE && layers.levelOf(name) === ZONE_LEVEL) return [];
  if (!node.isSupported) {
    const problem = `The agent is too old for the secret ${pack}.${name}. Upgrade the agent, or set the parameter on the host.`;
    return [{ node, secret, problem }];
  }
  const values = layers.valuesOn(node);
  const older = previous.filter(
    (each) => each.pack === pack && each.name === name && each.scope === scope,
  );
  const usable = [secret, ...older].find(
    ({ destinations }) => changedTargets(destinations, values).length === 0,
  );
  if (usable !== undefined) return [{ node, secret: usable, problem: '' }];
  return [
    {
      node,
      secret,
      problem: withheldText(pack, name, changedTargets(secret.destinations, values)),
    },
  ];
}

/** Adds whether each node needs its secret; null until the node has reported that. */
export async function withNeed(
  sql: Sql,
  assignments: readonly SecretAssignment[],
): Promise<(SecretAssignment & { readonly isNeeded: boolean | null })[]> {
  const found = await findPackUse(
    sql,
    assignments.map(({ node }) => node.id),
    [...new Set(assignments.map(({ secret }) => secret.pack))],
  );
  const uses = new Map(found.map((use) => [`${use.nodeId} ${use.pack}`, use]));
  return assignments.map((assignment) => {
    const { node, secret } = assignment;
    const use = uses.get(`${node.id} ${secret.pack}`);
    return {
      ...assignment,
      isNeeded: !use?.local.includes(secret.name) && isUsed(assignment, use),
    };
  });
}

function isUsed({ secret, reference }: SecretAssignment, use: PackUse | undefined): boolean | null {
  const hasFiles = secret.destinations.some(({ files }) => files !== undefined);
  if (hasFiles && use?.inRules.includes(secret.name)) return true;
  if (isForFilesOnly(secret.destinations) || (hasFiles && !use?.hasCollectors))
    return use?.hasRunRules ? false : null;
  if (secret.scope.startsWith('node:')) return true;
  // Deployed targets get their secret before the first probe, which would otherwise fail.
  if (reference !== undefined && !use?.local.includes(reference.list)) return reference.exists;
  return use?.isUsed ?? null;
}

/** Secrets that nodes need but do not receive. */
export async function findWithheldSecrets(
  sql: Sql,
  draft?: DraftChanges,
): Promise<SecretAssignment[]> {
  const withheld = (await assignSecrets(sql, undefined, draft)).filter(
    ({ problem }) => problem !== '',
  );
  return (await withNeed(sql, withheld)).filter(({ isNeeded }) => isNeeded);
}
