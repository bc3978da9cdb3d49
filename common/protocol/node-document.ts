import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { machineText } from '@/common/base/machine-text';
import { packDescriptor, reportedPackErrors } from '@/common/base/pack-descriptor';
import { rulesDescriptor } from '@/common/compliance/reported-rules';
import { accountSummary, hostAccount } from '@/common/fleet/host-account';
import { reportedMembership, reportedRoundTrips } from '@/common/fleet/reported-membership';
import { dashboardDescriptor } from '@/common/metrics/dashboard';
import { checkDescriptor } from '@/common/monitoring/check-status';
import { detectorDescriptor, nodeGroups } from '@/common/monitoring/detection';
import { roleDescriptor } from '@/common/monitoring/role';
import { ACCOUNTS_PROTOCOL, SERVICE_PROBES_PROTOCOL, SERVICES_PROTOCOL } from './version';

/**
 * A node's configuration documents, each reported in full on change. `check`, `detector`, `role`,
 * `rules`, `dashboard`, `pack` and `account` are keyed by ID or name; the others have an empty key.
 * Only admins may read `account` and `account-summary`.
 */
export const DOCUMENT_SCHEMAS = {
  check: checkDescriptor,
  detector: detectorDescriptor,
  role: roleDescriptor,
  rules: rulesDescriptor,
  dashboard: dashboardDescriptor,
  pack: packDescriptor,
  groups: nodeGroups,
  'pack-faults': reportedPackErrors,
  membership: reportedMembership,
  'round-trips': reportedRoundTrips,
  account: hostAccount,
  'account-summary': accountSummary,
} as const;

export const DOCUMENT_KINDS = [
  'check',
  'detector',
  'role',
  'rules',
  'dashboard',
  'pack',
  'groups',
  'pack-faults',
  'membership',
  'round-trips',
  'account',
  'account-summary',
] as const;

/** Kinds of which a node has one document, with an empty key. */
export const SINGLE_KINDS = [
  'groups',
  'pack-faults',
  'membership',
  'round-trips',
  'account-summary',
] as const;
export type SingleKind = (typeof SINGLE_KINDS)[number];

export type DocumentKind = keyof typeof DOCUMENT_SCHEMAS;
export type DocumentOf<Kind extends DocumentKind> = z.output<(typeof DOCUMENT_SCHEMAS)[Kind]>;

/** Special key for a document that lists all existing keys of its kind. */
export const ALL_KEYS = '*';
export const allKeys = z.array(machineText(200, 1)).max(10_000);

/** The maximum document length. Producers truncate longer ones and mark them. */
export const DOCUMENT_LENGTH_MAX = 65_536;

export const nodeDocument = z.strictObject({
  kind: z.enum(DOCUMENT_KINDS),
  key: machineText(200),
  json: machineText(DOCUMENT_LENGTH_MAX, 1),
});

/** A document as transmitted or stored. */
export type NodeDocument = z.infer<typeof nodeDocument>;

/** @returns the content; `undefined` if it does not match its schema, as with another version */
export function readDocument<Kind extends DocumentKind>(
  kind: Kind,
  json: string,
): DocumentOf<Kind> | undefined {
  const form: z.ZodType = DOCUMENT_SCHEMAS[kind];
  const read = form.safeParse(parseJson(json));
  return read.success ? (read.data as DocumentOf<Kind>) : undefined;
}

const RULE_TITLES_PROTOCOL = 9;
const PACK_WARNINGS_PROTOCOL = 10;
const DEVICE_PROFILES_PROTOCOL = 11;
const AUTOMATION_PROTOCOL = 12;

/** Removes the fields that a server with an older protocol would reject. */
export function documentForProtocol(protocol: number, document: NodeDocument): NodeDocument {
  if (protocol < PACK_WARNINGS_PROTOCOL && document.kind === 'pack-faults') {
    const faults = readDocument('pack-faults', document.json)?.faults;
    return faults === undefined ? document : { ...document, json: JSON.stringify({ faults }) };
  }
  if (protocol >= SERVICE_PROBES_PROTOCOL) return document;
  const unprobed = withoutFields(
    withoutKeyUsability(withoutRuleField(document, 'isDependent')),
    PROTOCOL_15_FIELDS,
  );
  if (protocol >= SERVICES_PROTOCOL) return unprobed;
  const older = withoutFields(withoutRuleField(unprobed, 'mode'), SERVICE_FIELDS);
  return protocol >= AUTOMATION_PROTOCOL ? older : withoutAutomationFields(protocol, older);
}

/** An older server would reject accounts, and order patch runs by a detected service. */
export function isKnownToProtocol(protocol: number, { kind, json }: NodeDocument): boolean {
  if (kind === 'account' || kind === 'account-summary') return protocol >= ACCOUNTS_PROTOCOL;
  return protocol >= SERVICES_PROTOCOL || kind !== 'role' || !readDocument(kind, json)?.isDetected;
}

function withoutAutomationFields(protocol: number, document: NodeDocument): NodeDocument {
  if (document.kind === 'pack') return olderPack(protocol, document);
  const content = document.kind === 'rules' ? readDocument('rules', document.json) : undefined;
  if (content === undefined) return document;
  const hasTitles = protocol >= RULE_TITLES_PROTOCOL;
  const hasNewFields = content.rules.some((rule) => 'secrets' in rule || 'target' in rule);
  if (hasTitles && !hasNewFields) return document;
  const rules = content.rules.map(({ title, secrets: _secrets, target: _target, ...rule }) =>
    hasTitles ? { ...rule, title } : rule,
  );
  return { ...document, json: JSON.stringify({ ...content, rules }) };
}

function withoutRuleField(document: NodeDocument, field: 'mode' | 'isDependent'): NodeDocument {
  const content = document.kind === 'rules' ? readDocument('rules', document.json) : undefined;
  if (!content?.rules.some((rule) => rule[field] !== undefined)) return document;
  const rules = content.rules.map(({ [field]: _omitted, ...rule }) => rule);
  return { ...document, json: JSON.stringify({ ...content, rules }) };
}

function withoutKeyUsability(document: NodeDocument): NodeDocument {
  const content = document.kind === 'account' ? readDocument('account', document.json) : undefined;
  if (content === undefined) return document;
  const keys = content.keys.map(({ isUsable: _isUsable, ...key }) => key);
  return { ...document, json: JSON.stringify({ ...content, keys }) };
}

const PROTOCOL_15_FIELDS: Partial<Record<DocumentKind, readonly string[]>> = {
  role: ['probes'],
  account: ['causes'],
  'account-summary': ['causes'],
};

const SERVICE_FIELDS: Partial<Record<DocumentKind, readonly string[]>> = {
  check: ['traits'],
  role: ['name', 'endpoints', 'isDraining'],
  rules: ['services'],
};

function withoutFields(document: NodeDocument, names: typeof SERVICE_FIELDS): NodeDocument {
  const newer = names[document.kind];
  if (newer === undefined) return document;
  const fields = Object.entries(Object(parseJson(document.json)));
  const older = fields.filter(([key]) => !newer.includes(key));
  if (older.length === fields.length) return document;
  return { ...document, json: JSON.stringify(Object.fromEntries(older)) };
}

function olderPack(protocol: number, document: NodeDocument): NodeDocument {
  const pack = readDocument('pack', document.json);
  if (pack === undefined) return document;
  const hasProfiles = protocol >= DEVICE_PROFILES_PROTOCOL;
  const files = pack.files.filter(({ kind }) => hasProfiles || kind !== 'devices');
  const parameters = pack.parameters.filter(({ type }) => type !== 'mapping');
  const isSame = files.length === pack.files.length && parameters.length === pack.parameters.length;
  return isSame ? document : { ...document, json: JSON.stringify({ ...pack, files, parameters }) };
}
