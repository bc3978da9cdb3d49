// @module-tag linux
import { execFileSync, spawnSync } from 'node:child_process';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileLine } from '@/agent/compliance/rule-types/file-line';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const PORT = { file: '/etc/ini', section: 'db', match: '^\\s*port\\s*=', line: 'port = 2' };
const output = (program: string, ...words: string[]) =>
  execFileSync(program, [...words, machine.at('/etc/ini')], { encoding: 'utf8' });

function readByPython() {
  const script = `import configparser, json, sys
c = configparser.ConfigParser(strict=False); c.read(sys.argv[1], encoding='utf-8-sig')
print(json.dumps({name: dict(c[name]) for name in c.sections()}))`;
  return JSON.parse(output('python3', '-c', script));
}

test
  .runIf(spawnSync('python3', ['-V']).status === 0)
  .each([
    '',
    '[web]\nport = 1',
    '[db]\nport = 1\n[web]\nport = 1\n',
    '\ufeff[db] ; the database\r\nhost = a\r\n\r\n# web\r\n[web]\r\nport = 1\r\n',
    '[db]\nport = 1\n[web]\nx = 1\n[db]\nport=3\n',
    '[db]\nhosts =\n  a\n  [web]\n\n  b\n[db2]\nport = 1\n',
    '[db]\npath = C:\\\n[web]\nport = 1\n',
    '#[db]\n[DB]\nport = 1\n',
  ])("Python's configparser sees only the one setting change in %j", async (text) => {
  machine.put('/etc/ini', text);
  const before = readByPython();
  expect((await machine.mend(fileLine, PORT)).differences).toEqual([]);
  expect(readByPython()).toEqual({ ...before, db: { ...before.db, port: '2' } });
  expect(/(?<!\r)\n/.test(machine.text('/etc/ini'))).toBe(!text.includes('\r'));
  expect((await machine.mend(fileLine, { ...PORT, present: false })).differences).toEqual([]);
  expect(readByPython()).toEqual({ ...before, db: { ...before.db, port: undefined } });
});

test.each([
  '[remote "a"]\n\tport = 1\n[remote "b"]\n\tport = 1\n',
  '[remote "a"]\nport = 1\n\turl = x\n  [remote "b"]\n\tport = 1\n',
  '[remote "a"]\n\turl = x \\\n\t[y]\n[remote "b"] port = 1\n',
])('git sees only the one setting change in %j', async (text) => {
  machine.put('/etc/ini', text);
  const list = () => output('git', 'config', '--list', '--file').trim().split('\n').sort();
  const others = list().filter((line) => !line.startsWith('remote.a.port'));
  expect((await machine.mend(fileLine, { ...PORT, section: 'remote "a"' })).differences).toEqual(
    [],
  );
  expect(list()).toEqual([...others, 'remote.a.port=2'].sort());
});

test.each(['[db]\nport = 1 \\\n3\n', '[db]\nport = 1\n# and\n  3\n'])(
  'the rest of the value in %j is not left behind',
  async (text) => {
    machine.put('/etc/ini', text);
    await expect(machine.inspect(fileLine, PORT)).rejects.toThrow('seems to continue');
    await machine.mend(fileLine, { ...PORT, match: '^port|3$' });
    expect(machine.text('/etc/ini')).not.toContain('3');
  },
);

test('a setting beside its header is not overlooked', async () => {
  machine.put('/etc/ini', '[db] port = 1\n');
  await expect(machine.inspect(fileLine, { ...PORT, present: false })).rejects.toThrow('own line');
});

test('only forbidden lines of the section are reported', async () => {
  machine.put('/etc/ini', '[web]\nport = 1\n[db]\nport = 1\n');
  const { differences } = await machine.inspect(fileLine, { ...PORT, present: false });
  expect(differences).toMatchObject([{ what: 'line 4 of /etc/ini' }]);
});

test.each([{ section: '[db]' }, { section: '' }, { section: 'a\nb' }, { line: '[web]' }])(
  '%j is rejected',
  (more) => {
    expect(fileLine.parameters.safeParse({ ...PORT, ...more }).success).toBe(false);
  },
);
