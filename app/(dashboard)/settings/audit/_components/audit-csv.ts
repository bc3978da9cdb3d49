import type { AuditRow } from '@/common/admin/audit';
import { asCsv } from '@/common/base/csv';

const HEAD = [
  'seq',
  'at',
  'actor',
  'actor_id',
  'door',
  'address',
  'action',
  'target',
  'target_name',
  'before',
  'after',
];

/** CSV with UTC times and changes as JSON. */
export function auditAsCsv(entries: readonly AuditRow[]): string {
  const rows = entries.map((entry) => [
    entry.seq,
    new Date(entry.atMs).toISOString(),
    entry.actorName,
    entry.actorId,
    entry.door,
    entry.address,
    entry.action,
    entry.target,
    entry.targetName,
    entry.before === null ? null : JSON.stringify(entry.before),
    entry.after === null ? null : JSON.stringify(entry.after),
  ]);
  return asCsv([HEAD, ...rows]);
}
