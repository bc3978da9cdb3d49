import type { AuditRow } from '@/common/admin/audit';
import type { Json } from '@/common/base/json';
import { storable } from '@/common/base/text';
import { type Actor, sourceName } from '../actor';

/** A change to record in the audit log. */
export interface AuditChange {
  readonly by: AuditAuthor;
  /** `<noun>.<verb>`, such as `node.edit`. */
  readonly action: string;
  /** `<kind>:<id>`, such as `node:abc`. */
  readonly target: string;
  /** The display name, stored because the log outlives its target. */
  readonly targetName?: string;
  /** Only changed fields, and never secrets. Non-JSON values are omitted. */
  readonly before?: unknown;
  readonly after?: unknown;
}

export type AuditAuthor = Actor | 'server' | `agent:${string}` | UnauthenticatedClient;

/** A client that is not signed in, as in a failed login or account set-up. */
export interface UnauthenticatedClient {
  /** The name that was claimed. */
  readonly name: string;
  readonly address: string;
}

/** A row's sanitised fields. The sequence number and time are assigned on insert. */
export type AuditFields = Omit<AuditRow, 'seq' | 'atMs'>;

const TEXT_LENGTH_MAX = 512;
/** The JSON size limit of `before` and `after`. */
const JSON_LENGTH_MAX = 16_384;

export function auditFields(change: AuditChange): AuditFields {
  return {
    ...authorFields(change.by),
    action: text(change.action),
    target: text(change.target),
    targetName: text(change.targetName ?? ''),
    before: json(change.before),
    after: json(change.after),
  };
}

/** The fields that differ between two states. */
export function differences<Thing extends object>(before: Thing, after: Thing) {
  const keys = Object.keys(after) as (keyof Thing)[];
  const changed = keys.filter((key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]));
  const only = (thing: Thing) => Object.fromEntries(changed.map((key) => [key, thing[key]]));
  return { before: only(before), after: only(after) };
}

function authorFields(by: AuditAuthor) {
  if (by === 'server') return { actorId: by, actorName: by, door: by, address: '' };
  if (typeof by === 'string') {
    return { actorId: text(by), actorName: text(by), door: 'agent', address: '' };
  }
  if ('source' in by) {
    const { user, source, address } = by;
    const names = { actorId: text(user.id), actorName: text(user.name) };
    return { ...names, door: text(sourceName(source)), address: text(address) };
  }
  const names = { actorId: 'nobody', actorName: text(by.name) };
  return { ...names, door: 'browser', address: text(by.address) };
}

function text(value: string): string {
  return storable(value.slice(0, TEXT_LENGTH_MAX));
}

/** Normalises to the value that the database will return, so that it can be hashed in advance. */
function json(value: unknown): Json {
  const written: string | undefined = JSON.stringify(value);
  if (written === undefined) return null;
  if (written.length > JSON_LENGTH_MAX) return { leftOut: `${written.length} characters` };
  return storableJson(JSON.parse(written));
}

function storableJson(value: unknown): Json {
  if (typeof value === 'string') return storable(value);
  if (Array.isArray(value)) return value.map(storableJson);
  if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value);
    return Object.fromEntries(
      members.map(([key, member]) => [storable(key), storableJson(member)]),
    );
  }
  return typeof value === 'number' || typeof value === 'boolean' ? value : null;
}
