// Covers: docs/reference/functions.md
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type LoadedFunction, loadFunctions } from '@/agent/packs/function-loader';
import type { PackLocation } from '@/agent/packs/pack-locations';
import { PackStore } from '@/agent/packs/pack-store';
import { packValidators } from '@/agent/runtime/pack-validators';
import { createLanguage, describeFunctions } from '@/common/expression/function-table';
import { functionsMarkdown } from '@/common/expression/functions-markdown';
import { shown, surroundings } from '../../common/expression/evaluator';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

let directory: string;
let places: PackLocation[];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-functions-'));
  places = [
    { level: 'core', path: join(directory, 'core') },
    { level: 'local', path: join(directory, 'local') },
  ];
  write('core/shop/pack.yaml', 'name: shop\nversion: 1.0.0\nsummary: The shop.\n');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function write(path: string, text: string): void {
  const whole = join(directory, path);
  mkdirSync(dirname(whole), { recursive: true });
  writeFileSync(whole, text);
}

function showWith(functions: readonly LoadedFunction[]) {
  const language = createLanguage(functions.map((each) => each.function));
  return (text: string) => shown(text, surroundings(), language);
}

const parameters = "[{ name: 'value', kind: 'number', help: 'A number.' }]";
const header = `summary: 'Twice.', returns: 'a number', parameters: ${parameters}`;
const double = (body = 'run: ({ value }) => value * 2') =>
  `export default { name: 'double', ${header}, ${body} };`;

describe('a pack function', () => {
  test('is callable from expressions and documented with the others', async () => {
    write('core/shop/functions/double.mjs', double());
    const { functions, faults } = await loadFunctions(places);
    expect(faults).toEqual([]);
    expect(showWith(functions)('double(21)')).toBe('42');
    const language = createLanguage(functions.map((each) => each.function));
    expect(language.functions.get('double')?.group).toBe('pack');
  });

  test('receives and returns plain data', async () => {
    write(
      'core/shop/functions/double.mjs',
      `export default { name: 'double', summary: 'x', returns: 'x',
        parameters: [{ name: 'given', kind: 'any', help: 'x' }],
        run: ({ given }) => ({ was: given, list: Array.isArray(given.a) }) };`,
    );
    const { functions } = await loadFunctions(places);
    const show = showWith(functions);
    expect(show("double({'a': [1, 2.5]})")).toBe("{'was': {'a': [1, 2.5]}, 'list': True}");
  });

  test.each([
    ['throws', "run() { throw new Error('the shop is closed'); }", /double: the shop is closed/],
    ['gives a function', 'run: () => () => 1', /cannot be serialised as JSON/],
    ['gives itself', 'run() { const x = []; x.push(x); return x; }', /returned too much data/],
  ])('that %s causes an expression error', async (_, body, words) => {
    write('core/shop/functions/double.mjs', double(body));
    const { functions } = await loadFunctions(places);
    const show = showWith(functions);
    expect(() => show('double(1)')).toThrow(words);
  });

  test('that returns nothing yields a missing value', async () => {
    write('core/shop/functions/double.mjs', double('run: () => undefined'));
    const { functions } = await loadFunctions(places);
    const show = showWith(functions);
    expect(show('is_missing(double(1))')).toBe('True');
  });

  test('at a higher level overrides a lower one', async () => {
    write('core/shop/functions/double.mjs', double());
    write('local/shop/functions/double.mjs', double('run: ({ value }) => value * 3'));
    const { functions } = await loadFunctions(places);
    expect(functions.map(({ level }) => level)).toEqual(['local']);
  });
});

describe('an invalid function is reported with its file, and the others load', () => {
  test.each([
    [
      'has another name',
      double().replace("'double'", "'treble'"),
      /expected double to match the file/,
    ],
    ['has neither run nor ask', `export default { name: 'double', ${header} };`, /run or ask/],
    ['exports nothing', 'export const x = 1;', /expected a default export/],
    ['is no JavaScript', 'export default {', /parse|Unexpected/],
    ['has no summary', double().replace("summary: 'Twice.', ", ''), /summary: /],
  ])('one that %s', async (_, text, words) => {
    write('core/shop/functions/double.mjs', text);
    write('core/shop/functions/other.mjs', double().replace("'double'", "'other'"));
    const { functions, faults } = await loadFunctions(places);
    expect(functions.map((each) => each.function.name)).toEqual(['other']);
    expect(faults).toHaveLength(1);
    expect(faults[0]?.message).toMatch(words);
    expect(faults[0]?.message).toContain(join(directory, 'core/shop/functions/double.mjs'));
  });

  test('one named like a built-in', async () => {
    write('core/shop/functions/len.mjs', double().replace("'double'", "'len'"));
    const { functions, faults } = await loadFunctions(places);
    expect(functions).toEqual([]);
    expect(faults[0]?.message).toMatch(/len is a built-in function/);
  });
});

test('a check can use a pack function, and keeps the previous version if it breaks', async () => {
  write('core/shop/functions/double.mjs', double());
  write('core/shop/checks/twice.yaml', 'summary: Twice.\ncritical_if: double(2) > 3\n');
  const clock = new FakeClock();
  const store = new PackStore({ clock, log: new QuietLog(), places, validators: packValidators });
  const first = await store.open();
  expect(first.tree.faults).toEqual([]);
  expect(first.tree.packs[0]?.files.checks.map(({ name }) => name)).toEqual(['twice']);
  write('core/shop/functions/double.mjs', 'export default {');
  await store.reload();
  const again = await loadFunctions(places, first.functions);
  expect(again.functions.map((each) => each.function.name)).toEqual(['double']);
  expect(again.faults[0]?.message).toMatch(/The previous version stays active/);
});

test('a pack function with the name of the history function replaces it and its checks', async () => {
  const name = 'compare_with_history';
  write('core/web/pack.yaml', 'name: web\nversion: 1.0.0\nsummary: Web.\n');
  write('core/web/checks/drop.yaml', `summary: Drop.\nwarning_if: ${name}('a', 1)['unusual']\n`);
  write(`local/shop/functions/${name}.mjs`, double().replaceAll('double', name));
  write('local/shop/checks/twice.yaml', `summary: Twice.\ncritical_if: ${name}(2) > 3\n`);
  const clock = new FakeClock();
  const store = new PackStore({ clock, log: new QuietLog(), places, validators: packValidators });
  const { tree } = await store.open();
  expect(tree.faults).toEqual([]);
  expect(tree.packs.flatMap(({ files }) => files.checks.map((file) => file.name))).toEqual([
    'twice',
  ]);
  expect(tree.warnings).toMatchObject([{ message: expect.stringContaining('rename it') }]);
});

const shipped = await loadFunctions([{ level: 'core', path: 'packs' }]);

test('the functions of the shipped packs load', () => {
  expect(shipped.faults).toEqual([]);
});

test('the reference lists every function', () => {
  const language = createLanguage(shipped.functions.map((each) => each.function));
  const text = functionsMarkdown(describeFunctions(language.functions.values()));
  expect(readFileSync('docs/reference/functions.md', 'utf8')).toBe(text);
});

test.each(shipped.functions.flatMap((each) => each.function.examples))(
  '%s gives %s',
  (expression, result) => {
    expect(showWith(shipped.functions)(expression)).toBe(result);
  },
);

describe('within_hours', () => {
  test.each([
    ['2026-11-22T23:30:00Z', 'UTC', 'True'],
    ['2026-11-22T05:59:59Z', 'UTC', 'True'],
    ['2026-11-22T06:00:00Z', 'UTC', 'False'],
    ['2026-11-22T21:30:00Z', 'Europe/Paris', 'True'],
    ['2026-11-22T21:30:00Z', 'UTC', 'False'],
  ])('knows whether %s in %s is between 22:00 and 06:00', (at, zone, result) => {
    const clock = new FakeClock(Date.parse(at));
    const language = createLanguage(shipped.functions.map((each) => each.function));
    const text = `within_hours('22:00', '06:00', zone='${zone}')`;
    expect(shown(text, { ...surroundings(), clock }, language)).toBe(result);
  });

  test.each(["within_hours('25:00', '06:00')", "within_hours('2', '06:00')"])(
    'refuses %s',
    (text) => {
      expect(() => showWith(shipped.functions)(text)).toThrow(/expected a time of day/);
    },
  );
});
