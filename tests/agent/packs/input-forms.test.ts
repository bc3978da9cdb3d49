import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { settingsFromFile } from '@/agent/config/settings-from-file';
import { packLocations } from '@/agent/packs/pack-locations';
import { packDirectories } from '@/agent/packs/pack-source';
import { parseConfiguredDuration } from '@/common/base/duration';
import { coerceParameter } from '@/common/base/parameter';
import { roleOf } from '@/common/packs/pack-file-role';
import { PackBench } from './pack-bench';

const root = mkdtempSync(join(tmpdir(), 'opsbro-input-'));
afterAll(() => rmSync(root, { recursive: true }));

function read(content: string | Buffer): unknown {
  writeFileSync(join(root, 'agent.yaml'), content);
  return settingsFromFile(join(root, 'agent.yaml')).values;
}

test.each([
  ['UTF-16LE', Buffer.from('\ufeffname: Café', 'utf16le')],
  ['UTF-16BE', Buffer.from('\ufeffname: Café', 'utf16le').swap16()],
  ['CR line ending', Buffer.from('# Host\rname: Café\r')],
  ['Windows-1252', Buffer.from('name: Café', 'latin1')],
])('%s is decoded', (_, bytes) => {
  expect(read(bytes)).toEqual({ name: 'Café' });
});

test.each([
  ['unsupported encoding', Buffer.from('name: a', 'utf16le')],
  ['Markdown code fence', '```yaml\na: 1\n```'],
  ['non-breaking', 'a:\u00a01\nb: 2'],
  ['the maximum', '#'.repeat(1_048_577)],
  ['nested more than', '['.repeat(500_000)],
  ['More than 1000 aliases', `[${'&a x, *a, '.repeat(1_001)}]`],
  ['Excessive alias', `[&a x, ${'*a, '.repeat(200)}]`],
  ['line 2: Map keys must be unique', 'a: 1\na: 2'],
])('the error names the file and says "%s"', (cause, content) => {
  expect(() => read(content)).toThrow(new RegExp(`agent.yaml.*${cause}`));
});

test('links are followed; loops and broken links are reported', () => {
  for (const name of ['packs', 'pack', 'checks']) mkdirSync(join(root, name));
  writeFileSync(join(root, 'checks/a.yaml'), '');
  const links = {
    'packs/shop': 'pack',
    'pack/checks': 'checks',
    'pack/loop': 'pack',
    'pack/gone': 'missing',
  };
  for (const [link, target] of Object.entries(links))
    symlinkSync(join(root, target), join(root, link));
  expect(packDirectories(join(root, 'packs'), true)).toMatchObject([
    {
      name: 'shop',
      files: [{ name: 'checks/a.yaml' }],
      skipped: expect.stringMatching(/gone is a broken link.*link loop/),
    },
  ]);
});

test.each(['a.YAML', 'a.yaml.txt', 'a.json'])('%s is reported as not loaded', (name) => {
  expect(roleOf(`checks/${name}`).is).toBe('not-loaded');
});

test('rule files that the server never evaluates are reported as not loaded', () => {
  using bench = new PackBench();
  bench.pack('core/shop');
  bench.write('data/packs/pushed/global/packs/shop/rules/deployed.yaml', 'groups: []');
  const ignored = ['a.yaml', 'b.rules'].map((name) =>
    bench.write(`data/packs/local/shop/rules/${name}`, 'groups: []'),
  );
  const places = packLocations({
    dataDirectory: join(bench.root, 'data'),
    packsDirectory: join(bench.root, 'core'),
  });
  expect(bench.load(places).packs).toMatchObject([{ notLoaded: ignored }]);
});

test('durations accept unit words and bare seconds', () => {
  expect(
    ['5 min', '1 hour 30 minutes', 10, '5ms', '1 5m', '1 month'].map(parseConfiguredDuration),
  ).toEqual([300_000, 5_400_000, 10_000, 5, undefined, undefined]);
});

test('parameters are converted according to their type and unit', () => {
  expect(coerceParameter({ type: 'bool' }, 'No')).toBe(false);
  expect(coerceParameter({ type: 'string' }, 'no')).toBe('no');
  expect(coerceParameter({ type: 'int', unit: 'percent' }, '90%')).toBe(90);
  expect(coerceParameter({ type: 'int', unit: 'seconds' }, '90%')).toBe('90%');
  expect(coerceParameter({ type: 'strings' }, [9100])).toEqual(['9100']);
});
