import { roleOf } from '@/common/packs/pack-file-role';
import {
  impactKind,
  NO_IMPACT,
  type PackImpact,
  packImpact,
  UNKNOWN_IMPACT,
} from '@/common/packs/pack-impact';
import { differencesOf, type PackFileChange } from '@/common/packs/pack-revision';
import type { ObservedNode } from '@/common/packs/rollout-progress';
import type { Sql } from '@/server/db/database';
import type { RequestService } from '@/server/platform/requests/request-service';
import { revisionOf } from '../commit-revision';
import { keepingManifests, PARALLEL_MAX, TEXT_LENGTH_MAX } from '../preview-push';
import { findTexts } from '../revision-store';
import { findSecretImpacts } from '../secrets/secret-impacts';
import type { StoredRollout } from './rollout-store';

interface Response {
  readonly impact: PackImpact;
  /** The node's revision and groups at the time. */
  readonly context: string;
}

/** Which nodes a rollout affects, according to their agents. A restarted server asks again. */
export class RolloutImpacts {
  readonly #responses = new Map<string, Response>();
  #isMeasured = false;
  #changesSecrets = false;

  get changesSecrets(): boolean {
    return this.#changesSecrets;
  }

  /** False if the change has neither a secret nor a file that agents could evaluate. */
  get isMeasured(): boolean {
    return this.#isMeasured || this.#changesSecrets;
  }

  of(nodeId: string): PackImpact {
    return this.#responses.get(nodeId)?.impact ?? UNKNOWN_IMPACT;
  }

  /** Whether the change can affect a node that was asked. */
  get concernsAny(): boolean {
    return [...this.#responses.values()].some(({ impact }) => impactKind(impact) !== 'none');
  }

  /** The online nodes that must be asked. */
  missing(nodes: readonly ObservedNode[]): ObservedNode[] {
    return nodes.filter(
      (node) =>
        node.presence === 'here' &&
        impactKind(this.of(node.nodeId)) !== 'affected' &&
        this.#responses.get(node.nodeId)?.context !== contextOf(node),
    );
  }

  /**
   * An updated node is asked about the reverse change. That settles new conditions that inspect the
   * host, which an agent does not evaluate in a draft.
   */
  async request(
    { database, requests }: { readonly database: Sql; readonly requests: RequestService },
    { scope, base, revision, superseded }: StoredRollout,
    nodes: readonly ObservedNode[],
  ): Promise<void> {
    const forward = await changesBetween(database, scope, base, revision);
    const reverse = await changesBetween(database, scope, revision, base);
    const ofSecrets = await findSecretImpacts(database, scope, superseded[0] ?? revision);
    this.#changesSecrets = ofSecrets !== undefined;
    const impactOn = async (node: ObservedNode): Promise<PackImpact> => {
      const changes = [revision, ...superseded].includes(node.revision) ? reverse : forward;
      if (changes.every(({ path }) => fileRole(path) === 'manifest')) return NO_IMPACT;
      this.#isMeasured = true;
      const length = changes.reduce((sum, { text }) => sum + (text?.length ?? 0), 0);
      if (length > TEXT_LENGTH_MAX) return UNKNOWN_IMPACT;
      const response = await requests
        .ask(node.nodeId, { ask: 'pack-impact', scope, base: node.revision, changes })
        .catch(() => undefined);
      return packImpact.safeParse(response).data ?? UNKNOWN_IMPACT;
    };
    const queue = nodes.values();
    const work = async (): Promise<void> => {
      for (const node of queue)
        this.#responses.set(node.nodeId, {
          impact: joined(await impactOn(node), ofSecrets?.(node.nodeId) ?? NO_IMPACT),
          context: contextOf(node),
        });
    };
    await Promise.all(Array.from({ length: PARALLEL_MAX }, work));
  }
}

function joined(one: PackImpact, other: PackImpact): PackImpact {
  return {
    files: [...one.files, ...other.files],
    isUncertain: one.isUncertain || other.isUncertain,
  };
}

function contextOf({ revision, groups }: ObservedNode): string {
  return [revision, ...groups].join();
}

const AGENT_FILES = ['manifest', 'parameters', 'overrides', 'modes', 'definition', 'template'];

function fileRole(path: string): string {
  return roleOf(path.slice(path.indexOf('/') + 1)).is;
}

/** The changes to the files that agents load. */
export async function changesBetween(
  sql: Sql,
  scope: string,
  from: number,
  to: number,
): Promise<PackFileChange[]> {
  const before = (await revisionOf(sql, scope, from)).files;
  const after = (await revisionOf(sql, scope, to)).files;
  const hashes = new Map(after.map(({ path, sha256 }) => [path, sha256]));
  const paths = differencesOf(before, after).map(({ path }) => path);
  const texts = await findTexts(
    sql,
    paths.flatMap((path) => hashes.get(path) ?? []),
  );
  const changes = paths.map((path) => ({ path, text: texts.get(hashes.get(path) ?? '') ?? null }));
  const draft = keepingManifests(
    { scope, base: from, changes },
    before.map(({ path }) => path),
  );
  return draft.changes.filter(({ path }) => AGENT_FILES.includes(fileRole(path)));
}
