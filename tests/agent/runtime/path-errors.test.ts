import { afterEach, beforeEach, expect, test } from 'vitest';
import { defineOpenCollector, notEligible } from '@/agent/collectors/define-collector';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { each, fact, gauge, group, open, type Spec } from '@/agent/collectors/shape';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { pathErrors } from '@/agent/runtime/path-errors';
import { createLanguage } from '@/common/expression/function-table';
import { parametersOf } from '../../support/collector-parameters';
import { PackBench } from '../packs/pack-bench';

let bench: PackBench;
beforeEach(() => {
  bench = new PackBench();
  bench.pack('core/shop');
  bench.write('core/shop/parameters.yaml', 'full: { type: int, default: 90, help: Percent. }\n');
});
afterEach(() => bench[Symbol.dispose]());

const percent = gauge('percent', 'Used.');
const COLLECTORS: readonly PackedCollector[] = [
  packed('memory', group({ phys_used: percent, Swap: percent })),
  packed('disks', each('mount', group({ used: percent, device: fact('Which.') }))),
  packed('kernel', open({ jiffies: percent }, percent)),
  { kind: 'broken', pack: 'shop', name: 'torn', reason: 'it is torn', fix: '' },
];

function packed(name: string, shape: Spec): PackedCollector {
  const collect = async () => notEligible('a test');
  const collector = defineOpenCollector({ name, summary: 'A.', intervalMs: 1_000, shape, collect });
  const around = { pack: 'shop', path: '', level: 'core', fingerprint: '' } as const;
  return { kind: 'ready', collector, parameters: parametersOf({}), ...around };
}

/** The errors, without the temporary directory. */
function faults(): string[] {
  return pathErrors(bench.load(), COLLECTORS, createLanguage()).map((fault) =>
    fault.replaceAll(`${bench.root}/`, ''),
  );
}

test.each([
  [
    '{{collector.memory.phys_usd}} > 1',
    'collector.memory has no field phys_usd; did you mean phys_used.',
  ],
  [
    '{{collector.memory.phys_usd||0}} > 1',
    'collector.memory has no field phys_usd; did you mean phys_used.',
  ],
  ['{{collector.memory.Swap}} > 1', 'collector.memory has no field Swap; did you mean swap.'],
  [
    '{{collector.memory.swap.total}} > 1',
    'collector.memory.swap is a number (percent) and has no fields.',
  ],
  ['max({{collector.disks.*.usd}}) > 1', 'collector.disks.* has no field usd; did you mean used.'],
  ['{{collector.disks./var.usd}} > 1', 'collector.disks./var has no field usd; did you mean used.'],
  ['{{collector.memry.swap}} > 1', 'collector memry not found; did you mean memory.'],
  ['1 > {{parameters.ful}}', 'the pack shop has no parameter ful; did you mean full.'],
])('%s refers to an impossible path', (text, problem) => {
  bench.write('core/shop/checks/a.yaml', `summary: A\ncritical_if: "${text}"\n`);
  const column = text.indexOf('{{') + 1;
  expect(faults()).toEqual([
    `core/shop/checks/a.yaml:2:1: critical_if: column ${column}: ${problem}`,
  ]);
});

test.each([
  '{{collector.memory.swap}} > {{parameters.full}}',
  '{{collector.disks./mnt/a.b.used}} > 1',
  '{{collector.disks."/mnt/a.b".device}} == \'sda\'',
  '{{collector.disks.*.device.any.thing}} == 1',
  '{{collector.kernel.whatever}} > 1',
  '{{collector.torn.whatever}} > 1',
  '{{parameters.ful|parameters.full}} > 1',
  '{{configuration.anything}} == 1',
])('%s may have a value', (text) => {
  bench.write(
    'core/shop/checks/a.yaml',
    `summary: A\ncritical_if: '${text.replaceAll("'", "''")}'\n`,
  );
  expect(faults()).toEqual([]);
});

test('every kind of file is read: outputs, detectors, roles, rules, templates', () => {
  const { write } = {
    write: (path: string, text: string) => bench.write(`core/shop/${path}`, text),
  };
  write('checks/a.yaml', 'summary: A\ncritical_if: "1 > 2"\nok_output: "{{collector.memory.x}}"\n');
  write('detectors/d.yaml', 'summary: D\nif: "True"\ngroups: ["a-{{collector.memory.x}}"]\n');
  write('roles/r.yaml', `summary: R\ngroup: shop\nhealthy_if: "{{checks.shop.b.state}} == 'ok'"\n`);
  write(
    'compliance/c.yaml',
    'summary: C\nif: "True"\nrules:\n  - directory: { directory: "/{{collector.memory.x}}" }\n',
  );
  write('generators/g.yaml', 'summary: G\nif: "True"\npath: /tmp/g\ntemplate: g.txt\n');
  write('generators/templates/g.txt', 'one\n{{ collector.memory.x }}\n');
  expect(faults().map((fault) => fault.replace(/ has no field.*/, ' …'))).toEqual([
    expect.stringContaining('detectors/d.yaml:3:10: groups.0: column 1: collector.memory …'),
    expect.stringContaining('checks/a.yaml:3:1: ok_output: column 1: collector.memory …'),
    expect.stringContaining('check shop.b not found; did you mean shop.a.'),
    expect.stringContaining('compliance/c.yaml:4:'),
    expect.stringContaining('generators/templates/g.txt: line 2, column 4: collector.memory …'),
  ]);
});

test('no expression in a bundled pack refers to an impossible path', async () => {
  const core = { level: 'core', path: 'packs' } as const;
  const tree = bench.load([core]);
  expect(tree.packs.length).toBeGreaterThan(20);
  expect(pathErrors(tree, await loadCollectors(tree), createLanguage())).toEqual([]);
});

test('reports unknown names and malformed entries in check overrides', () => {
  bench.write('core/shop/checks/disks.yaml', 'summary: A\ncritical_if: "1 > 2"\n');
  const entries = ['disks full=1', 'disk full=1', 'disks ful=1', 'disks full=high'];
  const list = { type: 'strings', help: 'Overrides.', default: entries };
  bench.write('global/shop/parameters.yaml', JSON.stringify({ check_overrides: list }));
  expect(faults().map((error) => error.replace(/^global.*parameters.yaml:1:\d+: /, ''))).toEqual([
    'check_overrides, entry 2: check disk not found; did you mean disks.',
    'check_overrides, entry 3: parameter ful not found; did you mean full.',
    'check_overrides, entry 4: full: expected a number, found high.',
  ]);
});
