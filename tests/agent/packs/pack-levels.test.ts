import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { PackBench } from './pack-bench';

let bench: PackBench;
beforeEach(() => {
  bench = new PackBench();
  bench.pack('core/redis');
  bench.write(
    'core/redis/parameters.yaml',
    'port: { type: int, default: 6379, help: Where it listens., min: 1, max: 65535 }\nhost: { type: string, default: localhost, help: Who. }\n',
  );
});
afterEach(() => bench[Symbol.dispose]());

const parameter = (name: string) => bench.only().parameters.find((each) => each.name === name);

describe('parameters are overridden by name', () => {
  test('one parameter is overridden without a copy of the pack', () => {
    bench.write('local/redis/parameters.yaml', '# ours\nport: 6380\n');

    expect(parameter('port')).toMatchObject({
      value: 6380,
      level: 'local',
      place: join(bench.root, 'local/redis/parameters.yaml:2:1'),
      hides: [{ level: 'core', value: 6379 }],
    });
    expect(parameter('host')).toMatchObject({ value: 'localhost', level: 'core', hides: [] });
    expect(bench.load().faults).toEqual([]);
  });

  test('local overrides zone, zone overrides global, and overridden values are listed in order', () => {
    bench.write('global/redis/parameters.yaml', 'port: 1\n');
    bench.write('local/redis/parameters.yaml', 'port: 3\n');
    bench.write('zone/redis/parameters.yaml', 'port: 2\n');

    const port = parameter('port');
    expect(port).toMatchObject({ value: 3, level: 'local' });
    expect(port?.hides.map(({ level, value }) => [level, value])).toEqual([
      ['zone', 2],
      ['global', 1],
      ['core', 6379],
    ]);
    expect(bench.only().directories.map(({ level }) => level)).toEqual([
      'local',
      'zone',
      'global',
      'core',
    ]);
  });

  test.each([
    ['prot: 6380', '1:1: prot is not a parameter of the pack redis; did you mean port.'],
    ['port: high', '1:1: port: expected an integer from 1 to 65535, found "high".'],
    ['\nport: 70000', '2:1: port: expected an integer from 1 to 65535, found 70000.'],
    ['port: 6.5', '1:1: port: expected an integer from 1 to 65535, found 6.5.'],
    ['host: 7', '1:1: host: expected a string (quoted if it looks like another type), found 7.'],
    ['- port', '1:1: expected a mapping of parameter names to values.'],
    ['port: [', '2:1: Flow sequence'],
    [
      'more: { type: whole, default: 1, help: x }',
      '1:9: more.type: expected one of int, float, bool, string, strings, mapping, found "whole".',
    ],
    ['more: { type: int, default: 1, hlep: x }', 'hlep is not a known key; did you mean help.'],
    ['more: { type: int, default: 1 }', '1:1: more.help is missing; expected a string.'],
    [
      'more: { type: int, default: x, help: y }',
      '1:20: more.default: expected an integer, found "x".',
    ],
  ])('%j is rejected with its position, and the lower level applies', (text, words) => {
    bench.write('local/redis/parameters.yaml', `${text}\n`);

    expect(bench.faults()).toHaveLength(1);
    expect(bench.faults()[0]).toContain('local/redis/parameters.yaml:');
    expect(bench.faults()[0]).toContain(words);
    expect(parameter('port')).toMatchObject({ value: 6379, level: 'core' });
  });

  test('no message contains a secret value', () => {
    bench.write(
      'core/redis/parameters.yaml',
      'password: { type: string, default: "", help: Of the server., secret: true }\n',
    );
    bench.write('local/redis/parameters.yaml', 'password: 42424242\n');
    expect(bench.faults()[0]).toContain('expected a string');
    expect(bench.faults()[0]).not.toContain('42424242');
  });
});

describe('files are overridden as a whole', () => {
  beforeEach(() => {
    bench.write('core/redis/checks/memory.yaml', 'interval: 10s\nok_if: "True"\n');
    bench.write('core/redis/checks/alive.yaml', 'interval: 5s\n');
  });
  const check = (name: string) => bench.only().files.checks.find((file) => file.name === name);

  test('a higher-level file overrides only its lower-level counterpart', () => {
    bench.write('zone/redis/checks/memory.yaml', 'interval: 60s\n');

    expect(check('memory')).toMatchObject({
      level: 'zone',
      document: { interval: '60s' },
      hides: [{ level: 'core', path: join(bench.root, 'core/redis/checks/memory.yaml') }],
    });
    expect(check('alive')).toMatchObject({ level: 'core', hides: [] });
  });

  test('a file with only enabled: false disables a lower-level definition', () => {
    bench.write('local/redis/checks/memory.yaml', 'enabled: false\n');
    expect(check('memory')).toMatchObject({
      enabled: false,
      level: 'local',
      document: { interval: '10s', ok_if: 'True' },
      path: join(bench.root, 'core/redis/checks/memory.yaml'),
    });
  });

  test('disabling an unknown item is reported with a suggestion', () => {
    bench.write('local/redis/checks/memroy.yaml', 'enabled: false\n');
    expect(bench.faults()).toEqual([
      'local/redis/checks/memroy.yaml:1:1: cannot enable or disable memroy: not found among the checks of the pack redis; did you mean memory.',
    ]);
  });

  test('a document position is the line and column of its key', () => {
    const file = check('memory');
    expect(file?.at(['ok_if'])).toBe(join(bench.root, 'core/redis/checks/memory.yaml:2:1'));
    expect(file?.at(['nothing'])).toBe(join(bench.root, 'core/redis/checks/memory.yaml:1:1'));
  });

  test('overriding an unknown pack is reported with a suggestion', () => {
    bench.write('local/rediss/parameters.yaml', 'port: 1\n');
    expect(bench.faults()).toEqual([
      'local/rediss: no pack rediss to override; did you mean redis. A new pack needs a pack.yaml.',
    ]);
  });

  test('a higher-level collector overrides one of the same name', () => {
    bench.write('core/redis/collectors/redis.mjs', '');
    bench.write('local/redis/collectors/redis.mjs', '');
    expect(bench.only().collectors).toMatchObject([
      { name: 'redis', level: 'local', hides: [{ level: 'core' }] },
    ]);
  });
});

test('a role dependency cycle is reported for each role', () => {
  const role = (needs: string) => `summary: x\nhealthy_if: true\nneeds: ${needs}\n`;
  bench.pack('core/web');
  bench.write('core/web/roles/shop.yaml', role('[redis.main]'));
  bench.write('core/redis/roles/main.yaml', role('web.shop'));
  bench.write('core/redis/roles/other.yaml', role('web.shop'));
  expect(bench.faults()).toEqual([
    'core/redis/roles/main.yaml:3:1: needs: redis.main needs web.shop, which needs redis.main: remove one of these dependencies.',
    'core/web/roles/shop.yaml:3:1: needs: web.shop needs redis.main, which needs web.shop: remove one of these dependencies.',
  ]);
  bench.write('local/redis/roles/main.yaml', role('[]'));
  expect(bench.faults()).toEqual([]);
});

describe('the last valid version stays active while a file is invalid', () => {
  test.each(['port: [', 'port: 99999', 'prot: 1'])('a parameter file that becomes %j', (text) => {
    bench.write('local/redis/parameters.yaml', 'port: 6380\n');
    bench.load();
    bench.write('local/redis/parameters.yaml', text);

    expect(bench.faults()[0]).toMatch(
      /parameters\.yaml:1:\d.* The previous version stays active\.$/,
    );
    expect(parameter('port')).toMatchObject({ value: 6380, level: 'local' });
    bench.write('local/redis/parameters.yaml', 'port: 7000\n');
    expect(parameter('port')?.value).toBe(7000);
    expect(bench.load().faults).toEqual([]);
  });

  test('a check that fails validation, and a manifest without a version', () => {
    bench.validators = {
      checks: ({ document, at }) =>
        Object(document).interval === 'x' ? `${at(['interval'])}: wrong.` : undefined,
    };
    bench.write('core/redis/checks/alive.yaml', 'interval: 5s\n');
    bench.load();
    bench.write('core/redis/checks/alive.yaml', 'interval: x\n');
    bench.write('core/redis/pack.yaml', 'name: redis\n');

    expect(bench.faults()).toEqual([
      'core/redis/pack.yaml:1:1: version is missing; expected a string. The previous version stays active.',
      'core/redis/checks/alive.yaml:1:1: wrong. The previous version stays active.',
    ]);
    expect(bench.only().files.checks[0]?.document).toEqual({ interval: '5s' });
  });

  test('a removed file is no longer active', () => {
    bench.write('local/other/pack.yaml', 'name: other\nversion: 1.0.0\nsummary: x\n');
    expect(bench.load().packs.map(({ name }) => name)).toEqual(['other', 'redis']);
    bench.write('local/other/pack.yaml', 'name: [\n');
    expect(bench.load().packs).toHaveLength(2);
    bench.remove('local/other');
    expect(bench.load()).toMatchObject({ packs: [{ name: 'redis' }], faults: [], lost: [] });
  });
});

test('an unknown folder is reported', () => {
  const path = bench.write('core/redis/check/alive.yaml', 'interval: 5s\n');
  expect(bench.only().notLoaded).toEqual([path]);
});

test.each([
  ['a key of prototypes', '__proto__: { a: 1 }'],
  ['an alias of itself', '&a [*a, *a]'],
  ['twenty thousand brackets', '['.repeat(20_000)],
  ['an alias inside of what it names', 'a: &x [*x]'],
  ['a megabyte and more', 'a'.repeat(1_100_000)],
])('hostile YAML, %s, yields only an error or a value', (_, text) => {
  bench.write('core/redis/checks/evil.yaml', text);
  expect(bench.load().packs).toHaveLength(1);
  expect(({} as { a?: unknown }).a).toBeUndefined();
});
