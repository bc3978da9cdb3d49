import { AppError } from '@/common/base/errors';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { GLOBAL_SCOPE, type PackEditDraft, scopeOfZone } from '@/common/packs/pack-revision';
import { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import { type ScopedNode, splitScope } from '@/common/packs/parameters/parameter-scope';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import { shippedPacks } from './shipped-packs';

export interface PackNode extends ScopedNode {
  readonly zone: string;
  /** Whether its agent supports stored secrets and values for groups and nodes. */
  readonly isSupported: boolean;
  readonly writesBinarySecrets: boolean;
}

/** One node, or by default all active nodes. */
export async function findPackNodes(sql: Sql, nodeId?: string): Promise<readonly PackNode[]> {
  const { rows } = await sql.query<PackNode>(
    `SELECT id, name, ${ZONE_OF_NODE} AS zone, "memberOf" AS groups,
       (capabilities ? 'node-parameters') IS TRUE AS "isSupported",
       (capabilities ? 'declared-rules') IS TRUE AS "writesBinarySecrets"
     FROM "Node" WHERE ${nodeId === undefined ? 'admission::text' : 'id'} = $1 AND ${HAS_AGENT}
     ORDER BY name`,
    [nodeId ?? 'active'],
  );
  return rows;
}

/**
 * The node of a node scope. For other scopes, a nameless node that is only in that zone or group.
 * @throws {AppError} NOT_FOUND for an unknown node; INVALID for an ambiguous name
 */
export async function nodeOfScope(sql: Sql, scope: string): Promise<PackNode> {
  const { kind, name } = splitScope(scope);
  if (kind !== 'node') {
    return {
      id: '',
      name: '',
      isSupported: true,
      writesBinarySecrets: true,
      zone: kind === 'zone' ? name : '',
      groups: kind === 'group' ? [name] : [],
    };
  }
  const fleet = new FleetNames(sql);
  const { nodeIds } = await fleet.resolve({ nodeIds: [name] });
  const [node] = await findPackNodes(sql, nodeIds.join());
  if (node !== undefined) return node;
  const unmatched = (await fleet.unmatched({ nodeIds })).join(' ');
  throw new AppError(
    'NOT_FOUND',
    unmatched ||
      `${name} is an SNMP device. Use "opsbro server devices thresholds" or Edit thresholds on its check.`,
  );
}

export type DraftChanges = Pick<PackEditDraft, 'scope' | 'changes'>;

/** Reads deployed parameter files, each revision at most once. Use one per request. */
export class DeployedParameters {
  readonly #sql: Sql;
  readonly #texts = new Map<string, PackTexts>();
  readonly #layers = new Map<string, LayeredParameters>();
  readonly #draft: DraftChanges | undefined;

  /** @param draft changes to read as if they were deployed */
  constructor(sql: Sql, draft?: DraftChanges) {
    this.#sql = sql;
    this.#draft = draft;
  }

  /** @param revision by default the newest */
  async texts(scope: string, revision?: number): Promise<PackTexts> {
    const key = `${scope} ${revision}`;
    const known = this.#texts.get(key);
    if (known !== undefined) return known;
    const { rows } = await this.#sql.query<{ path: string; text: string }>(
      `SELECT file ->> 'path' AS path, text
       FROM (SELECT files FROM "PackRevision" WHERE scope = $1 AND ($2::int4 IS NULL OR number = $2)
             ORDER BY number DESC LIMIT 1) revision, jsonb_array_elements(files) AS file, "PackText"
       WHERE file ->> 'path' LIKE '%/parameter%' AND sha256 = file ->> 'sha256'`,
      [scope, revision ?? null],
    );
    const texts = new Map(rows.map(({ path, text }) => [path, text]));
    for (const { path, text } of this.#draft?.scope === scope ? this.#draft.changes : []) {
      if (text === null) texts.delete(path);
      else texts.set(path, text);
    }
    this.#texts.set(key, texts);
    return texts;
  }

  /**
   * Merges the built-in, global and zone levels.
   * @param zone empty for none
   */
  async layers(pack: string, zone: string, revisions: Revisions = {}): Promise<LayeredParameters> {
    const key = `${pack} ${zone} ${revisions.global} ${revisions.zone}`;
    const layers =
      this.#layers.get(key) ??
      new LayeredParameters(pack, [
        shippedPacks(),
        await this.texts(GLOBAL_SCOPE, revisions.global),
        await this.texts(scopeOfZone(zone), revisions.zone),
      ]);
    this.#layers.set(key, layers);
    return layers;
  }
}

/** The index of the zone among the levels of `DeployedParameters.layers`. */
export const ZONE_LEVEL = 2;

/** An omitted revision is the newest. */
interface Revisions {
  readonly global?: number | undefined;
  readonly zone?: number | undefined;
}
