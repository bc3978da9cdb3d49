import type { Clock } from '@/common/base/clock';
import { storable } from '@/common/base/text';
import {
  type AuthoredKvList,
  type AuthoredKvRecord,
  type KvDeletion,
  type KvRecord,
  type KvWrite,
  kvFound,
  kvList,
} from '@/common/fleet/kv';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { authorise } from '@/server/platform/policy';
import { createRateLimit } from '@/server/platform/rate-limit';
import { bySchema, parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';

export interface KvServiceDeps {
  readonly ask: RequestNode;
  readonly audit: Pick<AuditService, 'recordAlone'>;
  readonly clock: Clock;
  readonly timeline: Pick<TimelineService, 'record'>;
  readonly entries: Pick<TimelineStore, 'actorsOf'>;
}

/** The per-user rate limit. Each write reaches every agent of a zone. */
const WRITES = { turns: 60, windowMs: 60_000 };

/**
 * Accesses a zone's key-value store through one of its agents; the server has no copy. Failed node
 * requests throw {AppError}.
 */
export function createKvService({ ask, audit, clock, timeline, entries }: KvServiceDeps) {
  const limit = createRateLimit(clock, WRITES);

  async function get(nodeId: string, key: string): Promise<KvRecord | null> {
    const answer = await ask(nodeId, { ask: 'kv-get', key });
    return answer === null ? null : parseResponse(answer, bySchema(kvFound));
  }

  /**
   * Audits the old and new value before the write is sent. Generators use these values as root, so
   * it needs the same permission as changing their parameters.
   * @throws {AppError} FORBIDDEN with the missing permission
   */
  async function record(nodeId: string, key: string, after: object | null, by: Actor) {
    const action = after === null ? 'kv.delete' : 'kv.put';
    const call = { path: action, type: 'mutation' } as const;
    authorise({ role: 'operator', grant: 'enforce', proven: true }, by, call, clock.wallMs());
    limit.take(by.user.id);
    const before = await get(nodeId, key);
    const target = { target: `node:${nodeId}`, targetName: key };
    const values = { before: before && { value: before.value }, ...(after && { after }) };
    await audit.recordAlone({ by, action, ...target, ...values });
  }

  function recordChange(nodeId: string, by: Actor, text: string, subject = ''): Promise<void> {
    const actor = by.user.name;
    return timeline.record({ kind: 'configuration-pushed', nodeId, actor, text, subject });
  }

  /** Agents know only the node that wrote a value. The timeline has the user. */
  async function withAuthors(records: readonly KvRecord[]): Promise<AuthoredKvRecord[]> {
    const authors = await entries.actorsOf(records.map(subjectOf));
    return records.map((one) => {
      const author = authors.get(subjectOf(one));
      return author === undefined ? one : { ...one, author };
    });
  }

  return {
    /** Lists keys by prefix. */
    async list(nodeId: string, prefix: string): Promise<AuthoredKvList> {
      const list = parseResponse(await ask(nodeId, { ask: 'kv-list', prefix }), bySchema(kvList));
      return { ...list, records: await withAuthors(list.records) };
    },

    async get(nodeId: string, key: string): Promise<AuthoredKvRecord | null> {
      const found = await get(nodeId, key);
      return found && ((await withAuthors([found]))[0] ?? found);
    },

    /** @throws {AppError} FORBIDDEN; CONFLICT with the current value if the version differs */
    async put(nodeId: string, write: KvWrite, by: Actor): Promise<AuthoredKvRecord | null> {
      const { key, value } = write;
      await record(nodeId, key, { value }, by);
      const written = parseResponse(
        await ask(nodeId, { ask: 'kv-put', ...write }),
        bySchema(kvFound),
      );
      const text = `wrote ${key} in the key-value store of its zone`;
      await recordChange(nodeId, by, text, written === null ? '' : subjectOf(written));
      return written && { ...written, author: by.user.name };
    },

    /** @throws {AppError} FORBIDDEN, NOT_FOUND, CONFLICT */
    async delete(nodeId: string, deletion: KvDeletion, by: Actor): Promise<void> {
      await record(nodeId, deletion.key, null, by);
      await ask(nodeId, { ask: 'kv-delete', ...deletion });
      await recordChange(
        nodeId,
        by,
        `deleted ${deletion.key} from the key-value store of its zone`,
      );
    },
  };
}

/** The timeline subject of one version of a key. */
function subjectOf({ key, writer, version }: KvRecord): string {
  return storable(`key ${key} ${writer} ${version}`);
}
