import type { PackDescriptor } from '@/common/base/pack-descriptor';
import type { RulesDescriptor } from '@/common/compliance/reported-rules';
import type { CheckHistoryEntry } from '@/common/monitoring/check-report';
import type { CheckDescriptor, ReportedCheckStatus } from '@/common/monitoring/check-status';
import type { GroupMembership } from '@/common/monitoring/detection';
import type { NodeDocument } from '@/common/protocol/node-document';

export function cardOf(id: string, change: Partial<CheckDescriptor> = {}): CheckDescriptor {
  const [pack = '', name = ''] = id.split('.');
  return {
    id,
    name,
    pack,
    level: 'core',
    path: `/packs/${pack}/checks/${name}.yaml`,
    hides: [],
    summary: 'A check of a test.',
    way: 'evaluated',
    group: '',
    expressions: [{ key: 'critical_if', text: '{{collector.a.b}} > 1' }],
    command: [],
    intervalMs: 10_000,
    attempts: 1,
    forMs: 0,
    retryMs: null,
    delay: null,
    expectEveryMs: null,
    ...change,
  };
}

export function standingOf(
  check: string,
  change: Partial<ReportedCheckStatus> = {},
): ReportedCheckStatus {
  return {
    check,
    state: 'ok',
    sinceMs: 1_000,
    applies: true,
    reason: '',
    output: 'all is well',
    isFlapping: false,
    changePercent: 0,
    soft: null,
    lastResultMs: 2_000,
    durationMs: 0.5,
    explanationJson: '',
    ...change,
  };
}

export function checkDocument(id: string, change: Partial<CheckDescriptor> = {}): NodeDocument {
  return { kind: 'check', key: id, json: JSON.stringify(cardOf(id, change)) };
}

export function keysOf(kind: NodeDocument['kind'], keys: readonly string[]): NodeDocument {
  return { kind, key: '*', json: JSON.stringify(keys) };
}

export function groupsDocument(
  ...memberships: readonly (Partial<GroupMembership> & { readonly group: string })[]
): NodeDocument {
  const whole = memberships.map((one) => {
    return { source: 'detected', detector: '', sinceMs: 1_000, ...one };
  });
  return { kind: 'groups', key: '', json: JSON.stringify({ memberships: whole }) };
}

type Change = Extract<CheckHistoryEntry, { readonly kind: 'state' }>;

export function changeOf(
  check: string,
  from: Change['from'],
  to: Change['to'],
  output = '',
): CheckHistoryEntry {
  return { check, kind: 'state', from, to, atMs: 5_000, output };
}

export function packDocument(name: string, summary = 'A pack of a test.'): NodeDocument {
  const pack: PackDescriptor = {
    ...{ name, summary, version: '1.0.0', level: 'local', parameters: [], files: [] },
    ...{ directories: [{ level: 'local', path: `/packs/${name}` }], notLoaded: [] },
  };
  return { kind: 'pack', key: name, json: JSON.stringify(pack) };
}

export function dashboardDocument(pack: string, title = 'A dashboard'): NodeDocument {
  const series = [{ metric: `${pack}.value`, labels: {}, name: '' }];
  const dashboard = {
    ...{ id: `${pack}.main`, name: 'main', pack, level: 'core', path: `/packs/${pack}`, title },
    panels: [{ title: 'Value', help: '', kind: 'line', unit: null, series }],
    ...{ group: pack, leftOut: [] },
  };
  return { kind: 'dashboard', key: dashboard.id, json: JSON.stringify(dashboard) };
}

export function rulesDocument(id: string, names: readonly string[]): NodeDocument {
  const rules: RulesDescriptor = {
    ...{ id, pack: 'site', level: 'local', path: '/packs/site', summary: '', mode: 'audit' },
    intervalMs: 60_000,
    rules: names.map((name) => ({
      ...{ name, title: `Title of ${name}`, type: 'file-rights', why: '', state: 'compliant' },
      ...{ sinceMs: 1_000, reason: '', version: '0123456789ab', differences: [] },
    })),
  };
  return { kind: 'rules', key: id, json: JSON.stringify(rules) };
}

/** Documents of one kind with their key list, as in the first report of an agent's run. */
export function withKeys(documents: readonly NodeDocument[]): NodeDocument[] {
  const keys = documents.map(({ key }) => key);
  return [...documents, keysOf(documents[0]?.kind ?? 'check', keys)];
}
