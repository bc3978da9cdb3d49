import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { each, gauge, group } from '@/agent/collectors/shape';
import { collectedOfTree, treeOfCollected } from '@/agent/replay/collected-tree-json';
import { acceptReplay, readRecording } from '@/agent/replay/recording-file';
import { testRecording } from '@/agent/replay/test-recording';
import { parametersOf } from '../../support/collector-parameters';
import { PackBench } from '../packs/pack-bench';

let bench: PackBench;
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'opsbro-recording-'));
  bench = new PackBench();
  bench.pack('core/shop');
  bench.write('core/shop/parameters.yaml', 'most: { type: int, default: 5, help: Orders. }\n');
  bench.write(
    'core/shop/checks/queue.yaml',
    'summary: Q\ninterval: 10s\nattempts: 3\ncritical_if: "{{collector.shop.open}} > {{parameters.most}}"\n',
  );
});
afterEach(() => {
  bench[Symbol.dispose]();
  rmSync(folder, { recursive: true, force: true });
});

const open = gauge('count', 'Open orders.');
const SHOP: PackedCollector = {
  kind: 'ready',
  ...{ pack: 'shop', path: '', level: 'core', fingerprint: '', parameters: parametersOf({}) },
  collector: defineOpenCollector({
    ...{ name: 'shop', summary: 'Orders.', intervalMs: 10_000 },
    shape: group({ open, shops: each('shop', group({ open })) }),
    collect: async () => notEligible('a test'),
  }),
};

function recording(text: string): string {
  const path = join(folder, 'recordings/a.yaml');
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function faults(text: string): Promise<readonly string[]> {
  const tools = { collectors: [SHOP], added: [] };
  const tested = await testRecording(readRecording(recording(text)), bench.only(), tools);
  return tested.faults.map((fault) => fault.replace(`${folder}/recordings/`, ''));
}

test('replay simulates time: the third failure is confirmed and notified', async () => {
  const text = (lasts: string, state: string, alerts: string) =>
    `summary: A\nmoments:\n  - lasts: 1m\n    collected: { shop: { open: 1 } }\n  - lasts: ${lasts}\n    collected: { shop: { open: 9 } }\n    expect: { checks: { queue: ${state} }, alerts: [${alerts}] }\n`;
  expect(await faults(text('15s', 'ok', ''))).toEqual([]);
  expect(await faults(text('2m', 'critical', '"problem: shop.queue is critical on node"'))).toEqual(
    [],
  );
});

test.each([
  ['has a warning on node', 0],
  ['is warning on node', 0],
  ['is critical on node', 1],
  ['has a warning on another node', 1],
])('an expected title that ends with "%s" gives %i mismatches', async (end, count) => {
  const check = 'a-check-with-a-name-that-is-long-enough-to-be-clipped-in-an-error-message';
  bench.write(
    `core/shop/checks/${check}.yaml`,
    'summary: W\nwarning_if: "{{collector.shop.open}} > 0"\n',
  );
  const alerts = `["problem: shop.${check} ${end}"]`;
  expect(
    await faults(
      `summary: A\nmoments:\n  - collected: { shop: { open: 1 } }\n    expect: { alerts: ${alerts} }\n`,
    ),
  ).toHaveLength(count);
});

test('a mismatch is reported with its position and can be accepted', async () => {
  const text = `summary: A\nparameters: { most: 0 }\nmoments:\n  - collected: { shop: { open: 1 } } # one\n    expect:\n      checks: { queue: ok }\n`;
  expect(await faults(text)).toEqual([
    'a.yaml:6:17: queue: expected ok after 5 min, found critical.',
  ]);
  const path = recording(text);
  const tools = { collectors: [SHOP], added: [] };
  const { found } = await testRecording(readRecording(path), bench.only(), tools);
  acceptReplay(path, found);
  expect(readFileSync(path, 'utf8')).toContain('# one\n');
  expect(await faults(readFileSync(path, 'utf8'))).toEqual([]);
});

test.each([
  [
    'collected: { shop: { opne: 1 } }',
    'a.yaml:3:26: collector.shop has no field opne; did you mean open.',
  ],
  ['collected: { shpo: 1 }', 'a.yaml:3:18: collector shpo not found; did you mean shop.'],
])('%s is rejected: recordings must match current collector schemas', async (line, sentence) => {
  expect(await faults(`summary: A\nmoments:\n  - ${line}\n`)).toEqual([sentence]);
});

test('files of a recording stay below its own directory', () => {
  const text = 'summary: A\nfiles: { /../../etc/motd: x }\nmoments: [{}]\n';
  expect(() => readRecording(recording(text))).toThrow('a.yaml:2:');
});

test('recorded collector data replays unchanged', () => {
  const tree = { open: 3, shops: { 'a.b': { open: 1 }, c: { open: 2 } } };
  expect(treeOfCollected(collectedOfTree('shop', tree, 0))).toEqual(tree);
});
