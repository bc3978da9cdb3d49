import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { InventoryKind } from '@/common/fleet/inventory';
import { emptyInventoryText, gapText, inventorySummary } from '@/common/fleet/inventory-text';
import { startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

const PACKAGES = {
  debian: {
    manager: 'dpkg',
    installed: ['openssl 3.0.9-1', 'openssl:i386 3.0.15-1', 'openssl-doc 1'],
  },
  rhel: { manager: 'rpm', installed: ['openssl 1:3.0.7-27.el9'] },
  alpine: { manager: 'apk', installed: ['openssl 3.0.15-r0'] },
  arch: { manager: 'pacman', installed: ['openssl 3.0.1-1'] },
  old: { installed: ['dpkg 1.21', 'openssl 3.0.15~beta1-1'] },
  mixed: { installed: ['dpkg 1.21', 'openssl 3.0.1-1', 'rpm 4.18'] },
  cut: { manager: 'dpkg', installed: ['bash 5.2'], truncated: true },
  without: { manager: 'pacman', installed: ['bash 5.2'] },
};

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
  const ids = [...Object.keys(PACKAGES), 'silent'];
  await addNodes(
    server,
    ids.map((id) => ({ id })),
    Date.now(),
  );
  for (const [id, facts] of Object.entries(PACKAGES)) await setFacts(id, 'packages', facts);
});
afterAll(() => server[Symbol.asyncDispose]());

function setFacts(nodeId: string, collector: string, facts: object, state = 'ok') {
  return server.database.query(
    `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt", facts)
     VALUES ($1, $2, '{}', $4, now(), $3::jsonb)`,
    [nodeId, collector, JSON.stringify(facts), state],
  );
}

const search = (query: string, kind: InventoryKind = 'packages') =>
  server.as(viewer).inventory.list({ kind, query });

describe('a version comparison', () => {
  test.each([
    ['openssl < 3.0.15', 'debian old rhel'],
    ['OpenSSL<<3.0.15', 'debian old rhel'],
    ['openssl <= 3.0.9', 'debian rhel'],
    ['openssl = 3.0.15', 'alpine debian'],
    ['openssl:i386 == 3.0.15', 'debian'],
    ['openssl != 3.0.15', 'debian old rhel'],
    ['openssl ≥ 3.0.15', 'alpine debian'],
    ['openssl > 1:3.0', 'rhel'],
  ])('%s finds %s', async (query, expected) => {
    const { rows } = await search(query);
    expect([...new Set(rows.flatMap(({ nodeIds }) => nodeIds))].sort().join(' ')).toBe(expected);
  });

  test('lists each node that it could not decide, with the reason', async () => {
    const found = await search('openssl < 3.0.0-1');
    expect(
      found.gaps.map((gap) => `${gapText('packages', gap)} ${Object.keys(gap.names)}`),
    ).toEqual([
      '1 node was not searched, because it has not reported packages: silent',
      expect.stringMatching(/too long.*: cut$/),
      expect.stringMatching(/Upgrade the agent: mixed$/),
      expect.stringMatching(/orders versions: arch$/),
      expect.stringMatching(/cannot compare.*: alpine$/),
    ]);
    expect(found).toMatchObject({ rows: [], missing: 5 });
    expect(inventorySummary('packages', found)).toBe(
      'openssl < 3.0.0-1 matches 0 of 4 searched nodes. The package is installed on 3.',
    );
    expect(emptyInventoryText('packages', found).title).toBe('No match on the searched nodes');
  });

  test('says so if no node has a package of that name', async () => {
    expect(inventorySummary('packages', await search('opensl < 3'))).toMatch(
      /^A package named opensl is installed on 0 of 7 searched nodes/,
    );
  });
});

test.each([
  'openssl <',
  '< 3.0.15',
  'openssl =< 3',
  'openssl < v3',
  'openssl < 3.',
  'openssl < 3.*',
  'openssl below 3.0.15',
  'openssl > 1 < 3',
  'openssl < 3, curl < 8',
  'open*',
])('the search %j is reported as not understood', async (query) => {
  expect((await search(query)).problem).toMatch(/not understood.*openssl < 3\.0\.15/);
});

test('plain text is searched as text, and only packages are compared', async () => {
  expect(await search('openssl 3.0.9')).toMatchObject({ total: 1 });
  expect(await search('nginx')).not.toHaveProperty('problem');
  expect((await search('openssl < 3', 'updates')).problem).toContain('only for installed packages');
});

test('certificates are listed by expiry, after those that could not be read', async () => {
  const [soon, late] = ['2030-01-01T00:00:00.000Z', '2031-01-01T00:00:00.000Z'];
  const targets = {
    shop: { subject: 'shop.example', valid_to: late },
    mail: { problem: 'refused' },
  };
  for (const id of ['debian', 'rhel']) await setFacts(id, 'tls', { targets });
  const file = { server: 'nginx', readable: true, status: 'expires in 90 days', days_left: 90 };
  const certificates = [
    { ...file, name: '/old.pem' },
    { ...file, name: '/www.pem', subject: 'www.example', valid_to: soon },
  ];
  await setFacts('alpine', 'webserver_certificates', { certificates });
  await setFacts('old', 'tls', { targets }, 'not-eligible');
  await setFacts('cut', 'webserver_certificates', {}, 'error');
  const { rows, missingNames } = await search('', 'certificates');
  expect(rows.map(({ name, detail, nodeIds }) => [name, detail, nodeIds.length])).toEqual([
    ['mail', 'refused', 2],
    ['www.example', soon, 1],
    ['shop.example', late, 2],
    ['/old.pem', 'The file expires in 90 days', 1],
  ]);
  expect(missingNames).toEqual({ cut: 'cut' });
});
