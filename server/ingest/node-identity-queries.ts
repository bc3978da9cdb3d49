import type { Admission } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';
import {
  type DuplicateIdentity,
  duplicateIdentitiesOf,
} from '@/server/fleet/nodes/duplicate-identities';

/** The data that determines a node's admission. */
export interface NodeRecord {
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
  readonly publicKey: Uint8Array;
  readonly nextPublicKey: Uint8Array | null;
  readonly admission: Admission;
  readonly admissionReason: string;
  readonly ticket: Uint8Array | null;
  readonly nextTicket: Uint8Array | null;
  readonly claimants: readonly DuplicateIdentity[];
  readonly machineId: string;
  readonly bootId: string;
  readonly lastAddress: string;
  readonly lastReportAt: Date | null;
  readonly rotateKeyAsked: boolean;
  readonly enrolmentTokenId: string;
  /** From the previous session; null if there was none. */
  readonly clockSkewMs: number | null;
  readonly isDevice: boolean;
}

const COLUMNS = `id, name, hostname, "publicKey", "nextPublicKey", admission, "admissionReason", ticket,
  "nextTicket", claimants, "machineId", "bootId", "lastAddress", "rotateKeyAsked", "enrolmentTokenId", "clockSkewMs",
  "lastReportAt", "deviceState" IS NOT NULL AS "isDevice"`;

/** Finds a node by its current or next key and locks its row. */
export async function nodeOfKey(sql: Sql, key: Uint8Array): Promise<NodeRecord | undefined> {
  return one(
    sql,
    `SELECT ${COLUMNS} FROM "Node" WHERE "publicKey" = $1 OR "nextPublicKey" = $1 FOR UPDATE`,
    key,
  );
}

/** Finds a node and locks its row. */
export async function nodeOfId(sql: Sql, nodeId: string): Promise<NodeRecord | undefined> {
  return one(sql, `SELECT ${COLUMNS} FROM "Node" WHERE id = $1 FOR UPDATE`, nodeId);
}

type Row = Omit<NodeRecord, 'claimants'> & { readonly claimants: unknown };

async function one(sql: Sql, text: string, key: string | Uint8Array) {
  const { rows } = await sql.query<Row>(text, [key]);
  const [row] = rows;
  return row && { ...row, claimants: duplicateIdentitiesOf(row.claimants) };
}
