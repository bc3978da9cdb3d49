import { expect, test } from 'vitest';
import { editPack, type PackEdit, type PackLevels } from '@/common/packs/edits/pack-edit';

const CHECK = 'summary: Memory\nwarning_if: 1 > 2\ncritical_if: 2 > 3\ninterval: 30s\n';
const SHIPPED = {
  'redis/pack.yaml': 'name: redis\nversion: 1.0.0\nsummary: A store.\n',
  'redis/parameters.yaml': 'port: { type: int, default: 6379, help: Where it listens. }\n',
  'redis/checks/memory.yaml': CHECK,
  'redis/roles/cache.yaml': `summary: C\nhealthy_if: "{{checks.redis.memory.state}} == 'ok'"\n`,
  'redis/recordings/db-1.yaml': 'summary: x\n',
  'redis/README.txt': 'no definition',
};

type Texts = Readonly<Record<string, string>>;

function edit(wanted: PackEdit, present: Texts = {}, more: { from?: Texts; origins?: Texts } = {}) {
  const mapOf = (texts: Texts = {}) => new Map(Object.entries(texts));
  const levels: PackLevels = {
    present: mapOf(present),
    below: [mapOf(SHIPPED)],
    origins: mapOf(more.origins),
    from: mapOf(more.from),
  };
  return editPack(wanted, levels);
}

const pack = 'redis';

test('an override copies and tracks the bundled file, with parameters as comments', () => {
  const path = 'redis/checks/memory.yaml';
  const file = edit({ does: 'overload', pack, file: 'checks/memory.yaml' });
  expect(file).toMatchObject({ changes: [{ path, text: CHECK }], follows: [path] });
  const [parameters] = edit({ does: 'overload', pack }).changes;
  expect(parameters?.text).toContain('# Where it listens.\n#port: 6379\n');
});

test('values are added to existing ones with their types', () => {
  const path = 'redis/parameters.yaml';
  const present = { [path]: '# ours\nhost: a\nport: 1\n' };
  const set = (values: string[], there: Texts = {}) => edit({ does: 'set', pack, values }, there);
  expect(set(['port=7000'], present).changes).toEqual([
    { path, text: '# ours\nhost: a\nport: 7000\n' },
  ]);
  expect(set(['port=7000']).changes).toEqual([{ path, text: 'port: 7000\n' }]);
  expect(set(['port=1'], present).changes).toEqual([]);
});

test('a copy has a new name, the effective values and references to its own checks', () => {
  const present = { 'redis/parameters.yaml': 'port: 7000\n' };
  const { changes } = edit({ does: 'copy', pack, name: 'cache' }, present);
  const texts = Object.fromEntries(changes.map(({ path, text }) => [path, text ?? '']));
  expect(Object.keys(texts)).toEqual([
    'cache/checks/memory.yaml',
    'cache/pack.yaml',
    'cache/parameters.yaml',
    'cache/roles/cache.yaml',
  ]);
  expect(texts['cache/pack.yaml']).toContain('name: cache\n');
  expect(texts['cache/parameters.yaml']).toContain('default: 7000');
  expect(texts['cache/roles/cache.yaml']).toContain('{{checks.cache.memory.state}}');
});

test('promotion merges parameters with existing ones', () => {
  const path = 'redis/parameters.yaml';
  const { changes } = edit(
    { does: 'promote', pack, from: 'zone:lyon' },
    { [path]: '# ours\nhost: a\nport: 1\n' },
    { from: { [path]: 'port: 2\n', 'redis/checks/memory.yaml': CHECK } },
  );
  expect(changes).toEqual([
    { path: 'redis/checks/memory.yaml', text: CHECK },
    { path, text: '# ours\nhost: a\nport: 2\n' },
  ]);
});

test('an update merges upstream and local changes', () => {
  const path = 'redis/checks/memory.yaml';
  const old = CHECK.replace('30s', '10s');
  const own = old.replace('1 > 2', '1 > 9');
  const updated = edit({ does: 'update', pack }, { [path]: own }, { origins: { [path]: old } });
  expect(updated).toEqual({
    changes: [{ path, text: CHECK.replace('1 > 2', '1 > 9') }],
    follows: [path],
    conflicts: [],
    notes: [],
  });
});

test('an update shows both sides of a conflict and changes nothing else', () => {
  const path = 'redis/checks/memory.yaml';
  const old = CHECK.replace('30s', '10s');
  const present = {
    [path]: old.replace('10s', '5s'),
    'redis/checks/ours.yaml': 'summary: Ours\n',
    'redis/roles/cache.yaml': 'summary: Nobody noted whence\n',
  };
  const { changes, conflicts, notes } = edit({ does: 'update', pack }, present, {
    origins: { [path]: old },
  });
  expect(conflicts).toEqual([path]);
  expect(changes[0]?.text).toMatch(
    /<{7} yours\ninterval: 5s\n\|{7} before\ninterval: 10s\n={7}\ninterval: 30s\n>{7} shipped/,
  );
  expect(changes).toHaveLength(1);
  expect(notes).toEqual([
    'redis/roles/cache.yaml: the base version is unknown; compare it manually.',
  ]);
});

test.each<[PackEdit, string]>([
  [{ does: 'overload', pack: 'rediss' }, 'Pack rediss not found; did you mean redis.'],
  [
    { does: 'overload', pack, file: 'checks/memry.yaml' },
    'The pack redis has no file checks/memry.yaml; did you mean checks/memory.yaml.',
  ],
  [{ does: 'set', pack, values: ['prt=1'] }, 'Unknown parameter prt; did you mean port.'],
  [{ does: 'set', pack, values: ['port=x'] }, 'port: expected an integer, found "x".'],
  [{ does: 'delete', pack }, 'Pack redis has no files at this level.'],
  [{ does: 'copy', pack, name: 'redis' }, 'Pack redis already exists: choose another name.'],
])('%j is rejected with a message', (wanted, sentence) => {
  expect(() => edit(wanted)).toThrow(sentence);
});
