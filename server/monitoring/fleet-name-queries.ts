import { isNodeless, sourcesMatching, traitsOf } from '@/common/alerting/problem-sources';
import { nearest } from '@/common/base/nearest';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { isSameItem } from '@/common/monitoring/item-name';
import type { Sql } from '@/server/db/database';
import { isDefinedRoleSql } from '@/server/db/document-sql';
import { type NamedNode, NodeNames } from '@/server/fleet/nodes/node-names';
import { CHECK_NAMES } from './checks/name-search-queries';

/** What a silence, route or override selects. */
export interface Selectors {
  readonly nodeIds?: readonly string[];
  readonly group?: string;
  readonly checks?: readonly string[];
  readonly roles?: readonly string[];
  readonly items?: readonly string[];
}

interface FleetNode extends NamedNode {
  readonly memberOf: readonly string[];
}

const NAMES = {
  Check: `${CHECK_NAMES} UNION SELECT 'monitors.' || name FROM "Monitor"`,
  Role: `SELECT DISTINCT key AS name FROM "NodeDocument" WHERE ${isDefinedRoleSql('"NodeDocument"')}`,
  Item: `SELECT DISTINCT item ->> 'name' AS name FROM "NodeCheck", jsonb_array_elements(items) item WHERE items IS NOT NULL`,
} as const;

const CANDIDATES_MAX = 500;

/** Matches typed names against the fleet. It reads each list at most once, so use one per request. */
export class FleetNames {
  readonly #sql: Sql;
  readonly #definedChecks: readonly string[];
  readonly #lists = new Map<string, Promise<unknown>>();
  #index: Promise<NodeNames> | undefined;

  /** @param definedChecks exist even if no node has reported them */
  constructor(sql: Sql, definedChecks: readonly string[] = []) {
    this.#sql = sql;
    this.#definedChecks = definedChecks;
  }

  /**
   * Replaces node names with IDs, and items with their exact names. Unknown ones stay as typed.
   * @throws {AppError} INVALID for a name that several nodes have
   */
  async resolve<Given extends Selectors>(given: Given): Promise<Given> {
    const nodeIds = given.nodeIds?.map(
      async (typed) => (await this.#nodeNames()).idOf(typed) ?? typed,
    );
    const items = given.items?.map(async (typed) => {
      const known = await this.#names('Item');
      return known.includes(typed)
        ? typed
        : (known.find((name) => isSameItem(typed, name)) ?? typed);
    });
    const [ids, names] = await Promise.all([
      nodeIds && Promise.all(nodeIds),
      items && Promise.all(items),
    ]);
    return { ...given, ...(ids && { nodeIds: ids }), ...(names && { items: names }) };
  }

  /** By ID, else by name, else by host name. */
  async nodesNamed(typed: string): Promise<readonly NamedNode[]> {
    return (await this.#nodeNames()).matching(typed);
  }

  /** A sentence for each selector that currently matches nothing. */
  async unmatched({
    nodeIds = [],
    group = '',
    checks = [],
    roles = [],
    items = [],
  }: Selectors): Promise<string[]> {
    const needsNode =
      nodeIds.length + roles.length > 0 ||
      (group.trim() !== '' && !compileGroupSet(readGroupSet(group))(new Set()));
    const problems = await Promise.all([
      ...nodeIds.map((typed) => this.#nodeProblem(typed)),
      group.trim() === '' ? [] : this.#groupProblem(group),
      ...checks.map((name) => this.#checkProblem(name, needsNode)),
      ...roles.map((name) => this.#nameProblem('Role', name)),
      ...items.map((name) => this.#nameProblem('Item', name)),
    ]);
    return problems.flat();
  }

  async #nodeProblem(typed: string): Promise<string[]> {
    const nodes = await this.#nodes();
    const isKnown = nodes.some(
      ({ id, name }) => id === typed || name.toLowerCase() === typed.toLowerCase(),
    );
    return isKnown
      ? []
      : [
          notFound(
            'Node',
            typed,
            nodes.map(({ name }) => name),
          ),
        ];
  }

  async #groupProblem(group: string): Promise<string[]> {
    const isSelected = compileGroupSet(readGroupSet(group));
    const hasNode = (await this.#nodes()).some(({ memberOf }) => isSelected(new Set(memberOf)));
    return hasNode ? [] : [`No node is in ${group}.`];
  }

  async #checkProblem(typed: string, needsNode: boolean): Promise<string[]> {
    // The problems of other sources exist only while they fire.
    const isListed = sourcesMatching(typed).every((source) => source === 'monitor');
    const missing = isListed ? await this.#nameProblem('Check', typed) : [];
    if (missing.length > 0 || !needsNode || !isNodeless(typed)) return missing;
    if (sourcesMatching(typed).some((source) => traitsOf(source).mayNameNode)) return [];
    const ofNodes = await this.#list<{ name: string }>(CHECK_NAMES);
    if (ofNodes.some(({ name }) => isNamed(name, typed))) return [];
    return [`${typed} belongs to no node. To match it, select no node, group or role.`];
  }

  async #nameProblem(kind: keyof typeof NAMES, typed: string): Promise<string[]> {
    const defined = kind === 'Check' ? this.#definedChecks : [];
    const known = [...(await this.#names(kind)), ...defined];
    const matches = (name: string) =>
      kind === 'Item' ? isSameItem(typed, name) : isNamed(name, typed);
    if (known.some(matches)) return [];
    // Before the first report, nothing separates a mistake from a name that nodes will have.
    const isOfNodes = kind !== 'Check' || sourcesMatching(typed).length === 0;
    const isUndecided =
      isOfNodes && defined.length === 0 && (await this.#list(CHECK_NAMES)).length === 0;
    return isUndecided ? [] : [notFound(kind, typed, known)];
  }

  #nodeNames(): Promise<NodeNames> {
    this.#index ??= this.#nodes().then((nodes) => new NodeNames(nodes));
    return this.#index;
  }

  #nodes(): Promise<readonly FleetNode[]> {
    return this.#list('SELECT id, name, hostname, "memberOf" FROM "Node" ORDER BY id');
  }

  async #names(kind: keyof typeof NAMES): Promise<string[]> {
    return (await this.#list<{ name: string }>(NAMES[kind])).map(({ name }) => name);
  }

  #list<Row extends object>(query: string): Promise<readonly Row[]> {
    const list = this.#lists.get(query) ?? this.#sql.query<Row>(query).then(({ rows }) => rows);
    this.#lists.set(query, list);
    return list as Promise<readonly Row[]>;
  }
}

function isNamed(name: string, typed: string): boolean {
  return typed === name || typed === `${name.split('.', 1)[0]}.*`;
}

function notFound(kind: string, typed: string, known: readonly string[]): string {
  const similar = known.filter(({ length }) => length < 64 && Math.abs(length - typed.length) < 3);
  const near = nearest(typed, similar.slice(0, CANDIDATES_MAX));
  return `${kind} ${typed} not found${near === undefined ? '.' : `; did you mean ${near}?`}`;
}
