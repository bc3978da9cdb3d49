import { addressRangeError } from '@/app/_lib/address-range';
import { HOUR_MS } from '@/common/base/duration';
import type { HostPermission } from '@/common/fleet/host-permissions';

const EXPIRIES = ['1h', '24h', '7d', '30d'] as const;
type Expiry = (typeof EXPIRIES)[number];

/** Form values as typed. */
export interface JoinFields {
  readonly note: string;
  readonly expiry: Expiry;
  /** Maximum token uses, as typed. */
  readonly uses: string;
  /** Separated by spaces or commas. */
  readonly groups: string;
  readonly zone: string;
  readonly addressRange: string;
  readonly needsApproval: boolean;
  readonly allow: readonly HostPermission[];
  readonly connectDns: boolean;
}

export const DEFAULT_JOIN_FIELDS: JoinFields = {
  note: '',
  expiry: '1h',
  uses: '1',
  groups: '',
  zone: '',
  addressRange: '',
  needsApproval: false,
  allow: [],
  connectDns: false,
};

export const EXPIRY_LABELS: Readonly<Record<Expiry, string>> = {
  '1h': '1 hour',
  '24h': '1 day',
  '7d': '1 week',
  '30d': '30 days',
};

const EXPIRY_MS: Readonly<Record<Expiry, number>> = {
  '1h': HOUR_MS,
  '24h': 24 * HOUR_MS,
  '7d': 7 * 24 * HOUR_MS,
  '30d': 30 * 24 * HOUR_MS,
};

const USES_MAX = 10_000;
const GROUPS_MAX = 64;
const NOTE_LENGTH_MAX = 128;
/**
 * Duplicates common/fleet/desired-state.ts to avoid bundling its schemas. A test keeps them in
 * sync.
 */
const NAME = /^[a-z0-9][a-z0-9_.:-]{0,63}$/;

export function usesError(text: string): string | undefined {
  const uses = Number(text);
  if (/^\d{1,5}$/.test(text.trim()) && uses >= 1 && uses <= USES_MAX) return undefined;
  return `Enter a number of hosts from 1 to ${USES_MAX}.`;
}

/** Single-use tokens expire soon; multi-use tokens may be baked into an image. */
export function expiriesFor(uses: string): readonly Expiry[] {
  return Number(uses) > 1 ? EXPIRIES : EXPIRIES.slice(0, 2);
}

export function groupsError(text: string): string | undefined {
  const groups = groupsOf(text);
  if (groups.length > GROUPS_MAX) return `A node can be in at most ${GROUPS_MAX} groups.`;
  const wrong = groups.find((group) => !NAME.test(group));
  return wrong === undefined
    ? undefined
    : `Invalid group “${wrong}”. Use lowercase letters, digits and . _ : - and start with a letter or digit.`;
}

export function zoneError(text: string): string | undefined {
  const zone = text.trim();
  if (zone === '' || NAME.test(zone)) return undefined;
  return `Invalid zone “${zone}”. Use up to 64 lowercase letters, digits and . _ : - and start with a letter or digit.`;
}

export function noteError(text: string): string | undefined {
  if (text.trim().length <= NOTE_LENGTH_MAX) return undefined;
  return `At most ${NOTE_LENGTH_MAX} characters.`;
}

export interface TokenRequest {
  readonly note: string;
  readonly expiresInMs: number;
  readonly usesMax: number;
  readonly groups: string[];
  readonly zone: string;
  readonly addressRange: string;
  readonly needsApproval: boolean;
  readonly allow: HostPermission[];
  readonly connectDns?: boolean;
}

/** @returns undefined if any field is invalid */
export function tokenRequestOf(fields: JoinFields): TokenRequest | undefined {
  const errors = [
    noteError(fields.note),
    usesError(fields.uses),
    groupsError(fields.groups),
    zoneError(fields.zone),
    addressRangeError(fields.addressRange),
  ];
  if (errors.some((error) => error !== undefined)) return undefined;
  const expiry = expiriesFor(fields.uses).includes(fields.expiry) ? fields.expiry : '24h';
  return {
    note: fields.note.trim(),
    expiresInMs: EXPIRY_MS[expiry],
    usesMax: Number(fields.uses),
    groups: groupsOf(fields.groups),
    zone: fields.zone.trim(),
    addressRange: fields.addressRange.trim(),
    needsApproval: fields.needsApproval,
    allow: [...fields.allow],
    ...(fields.connectDns && { connectDns: true }),
  };
}

function groupsOf(text: string): string[] {
  return [...new Set(text.split(/[\s,]+/).filter((group) => group !== ''))];
}
