import { beforeEach, describe, expect, test } from 'vitest';
import { DocumentReporter, type DocumentSources } from '@/agent/reporting/document-reporter';
import type { RulesDescriptor } from '@/common/compliance/reported-rules';
import type { CheckDescriptor } from '@/common/monitoring/check-status';
import type { GroupMembership } from '@/common/monitoring/detection';
import { type NodeDocument, nodeDocument, readDocument } from '@/common/protocol/node-document';
import { QuietLog } from '@/tests/support/quiet-log';
import { cardOf } from '../../server/monitoring/reported';

const log = new QuietLog();
let checks: CheckDescriptor[];
let files: RulesDescriptor[];
let memberships: GroupMembership[];
let told: NodeDocument[];
let reporter: DocumentReporter;

beforeEach(() => {
  checks = [cardOf('linux.cpu'), cardOf('linux.disk')];
  files = [];
  memberships = [];
  told = [];
  log.lines.length = 0;
  const none = () => [];
  const sources: DocumentSources = {
    check: () => checks,
    dashboard: none,
    detector: none,
    role: none,
    rules: () => files,
    pack: none,
    account: none,
    'account-summary': () => ({ count: null, gaps: [] }),
    groups: () => ({ memberships }),
    'pack-faults': () => ({ faults: [] }),
    membership: () => ({ gossip: 'off' }),
    'round-trips': () => ({ ms: {} }),
  };
  reporter = new DocumentReporter({
    sink: { add: (_, ...items) => void told.push(...items) },
    sources,
    log,
  });
});

/** The reports produced by scanning the checks. */
function checksTold(): string[] {
  told = [];
  reporter.report('check');
  return told.map(({ key, json }) => (key === '*' ? `all: ${json}` : key));
}

describe('configuration document reporting', () => {
  test('reports changed documents, and the key list when it changes', () => {
    expect(checksTold()).toEqual(['linux.cpu', 'linux.disk', 'all: ["linux.cpu","linux.disk"]']);
    expect(checksTold()).toEqual([]);
    checks = [cardOf('linux.cpu', { summary: 'another' }), cardOf('linux.disk')];
    expect(checksTold()).toEqual(['linux.cpu']);
    checks = [cardOf('linux.disk')];
    expect(checksTold()).toEqual(['all: ["linux.disk"]']);
    checks = [cardOf('linux.disk'), cardOf('linux.cpu', { summary: 'another' })];
    expect(checksTold()).toEqual(['linux.cpu', 'all: ["linux.cpu","linux.disk"]']);
  });

  test('reports an empty list to clear stale documents', () => {
    reporter.report('detector');
    expect(told).toEqual([{ kind: 'detector', key: '*', json: '[]' }]);
  });

  test('reports a singleton document in full', () => {
    reporter.report('groups');
    memberships = [{ group: 'redis', source: 'detected', detector: 'redis.redis', sinceMs: 1 }];
    reporter.report('groups');
    reporter.report('groups');
    expect(told.map(({ key, json }) => [key, JSON.parse(json).memberships.length])).toEqual([
      ['', 0],
      ['', 1],
    ]);
  });

  test('resends documents on resync', () => {
    checksTold();
    reporter.forget();
    expect(checksTold()).toHaveLength(3);
  });

  test('truncates long text to the server limit', () => {
    const expressions = Array.from({ length: 64 }, (_, index) => {
      return { key: `variables.v${index}`, text: 'x'.repeat(15_000) };
    });
    checks = [cardOf('linux.long', { expressions })];
    checksTold();
    const [long] = told;
    expect(nodeDocument.safeParse(long).success).toBe(true);
    const card = readDocument('check', long?.json ?? '');
    expect(card?.expressions).toHaveLength(64);
    expect(card?.expressions[0]?.text).toMatch(/^x{200,}…$/);
  });

  test('never truncates the ID', () => {
    const expressions = Array.from({ length: 64 }, () => {
      return { key: 'if', text: '\u0001'.repeat(1_000) };
    });
    const id = `linux.${'long'.repeat(20)}`;
    checks = [cardOf(id, { expressions })];
    checksTold();
    expect(readDocument('check', told[0]?.json ?? '')?.id).toBe(id);
  });

  test('skips a document that cannot be truncated to fit', () => {
    const rule = { type: 'user', why: '', state: 'pending', sinceMs: 1, reason: '' } as const;
    const rules = Array.from({ length: 512 }, (_, at) => {
      return { ...rule, name: `${at}`.padEnd(100, 'x'), version: '', differences: [] };
    });
    const file = { id: 'site.all', pack: 'site', path: '/all.yaml', summary: '', intervalMs: 1 };
    files = [{ ...file, level: 'local', mode: 'audit', rules }];
    reporter.report('rules');
    expect(told.map(({ key }) => key)).toEqual(['*']);
    expect(log.lines).toMatchObject([{ message: 'failed to report a document' }]);
  });

  test('validates a reported document again when it changes', () => {
    checksTold();
    checks = [cardOf('linux.cpu', { attempts: 0 }), cardOf('linux.disk')];
    expect(checksTold()).toEqual([]);
    expect(log.lines.map(({ fields }) => fields.key)).toEqual(['linux.cpu']);
  });

  test('skips and logs a document beyond the server limits', () => {
    checks = [cardOf('linux.bad', { attempts: 0 }), cardOf('linux.cpu')];
    expect(checksTold()).toEqual(['linux.cpu', 'all: ["linux.bad","linux.cpu"]']);
    expect(log.lines.map(({ message, fields }) => [message, fields.key])).toEqual([
      ['failed to report a document', 'linux.bad'],
    ]);
  });
});
