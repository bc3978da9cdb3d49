import {
  agentResponse,
  type RequestEnvelope,
  requestEnvelope,
} from '@/common/protocol/agent-request';
import type { Database } from '@/server/db/database';
import type { AgentResult } from './pending-requests';

/** Longer than any request timeout. */
const RETENTION_SECONDS = 120;

export type RequestStore = ReturnType<typeof createRequestStore>;

export interface RequestCipher {
  seal(place: string, value: unknown): Uint8Array;
  open(place: string, sealed: Uint8Array): unknown;
}

/** Stores relayed requests. One server writes a request and another its response. */
export function createRequestStore(database: Database, cipher: RequestCipher) {
  return {
    /** Also deletes rows abandoned by stopped servers. */
    async add(nodeId: string, { id, question }: RequestEnvelope): Promise<void> {
      const stored = hasSecrets(question)
        ? Buffer.from(cipher.seal(`request:${id}`, question)).toString('base64')
        : question;
      await database.query(
        `DELETE FROM "AgentQuestion" WHERE "askedAt" < now() - make_interval(secs => $1)`,
        [RETENTION_SECONDS],
      );
      await database.query(
        `INSERT INTO "AgentQuestion" (id, "nodeId", question, "askedAt")
         VALUES ($1, $2, $3::jsonb, now())`,
        [id, nodeId, JSON.stringify(stored)],
      );
    },

    async find(nodeId: string, id: string): Promise<RequestEnvelope | undefined> {
      const { rows } = await database.query<{ question: unknown }>(
        `SELECT question FROM "AgentQuestion" WHERE id = $1 AND "nodeId" = $2 AND answer IS NULL`,
        [id, nodeId],
      );
      const stored = rows[0]?.question;
      const question =
        typeof stored === 'string'
          ? cipher.open(`request:${id}`, Buffer.from(stored, 'base64'))
          : stored;
      return requestEnvelope.safeParse({ id, question }).data;
    },

    async answer(nodeId: string, id: string, answer: AgentResult): Promise<void> {
      await database.query(
        `UPDATE "AgentQuestion" SET answer = $3::jsonb
         WHERE id = $1 AND "nodeId" = $2 AND answer IS NULL`,
        [id, nodeId, JSON.stringify(answer)],
      );
    },

    /** @returns `undefined` while there is none */
    async answerTo(id: string): Promise<AgentResult | undefined> {
      const { rows } = await database.query<{ answer: unknown }>(
        'SELECT answer FROM "AgentQuestion" WHERE id = $1',
        [id],
      );
      return agentResponse.shape.answer.safeParse(rows[0]?.answer).data;
    },

    async remove(id: string): Promise<void> {
      await database.query('DELETE FROM "AgentQuestion" WHERE id = $1', [id]);
    },

    /** Node details for the error message about an unreachable agent. */
    async nodeOf(nodeId: string): Promise<
      | {
          readonly name: string;
          readonly lastReportMs: number | null;
          readonly isDevice: boolean;
          readonly capabilities: readonly string[] | null;
        }
      | undefined
    > {
      const { rows } = await database.query<{
        name: string;
        lastReportAt: Date | null;
        capabilities: string[] | null;
        deviceState: string | null;
      }>('SELECT name, "lastReportAt", capabilities, "deviceState" FROM "Node" WHERE id = $1', [
        nodeId,
      ]);
      const [row] = rows;
      return (
        row && {
          name: row.name,
          capabilities: row.capabilities,
          isDevice: row.deviceState !== null,
          lastReportMs: row.lastReportAt?.getTime() ?? null,
        }
      );
    },
  };
}

function hasSecrets(request: RequestEnvelope['question']): boolean {
  if (request.ask === 'poll-device') return true;
  return (
    request.ask === 'probe' &&
    request.probes.some(
      (probe) => probe?.type === 'definition' && Object.keys(probe.secrets).length > 0,
    )
  );
}
