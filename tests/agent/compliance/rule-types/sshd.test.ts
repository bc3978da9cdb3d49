// @module-tag linux
import { existsSync, symlinkSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { sshd } from '@/agent/compliance/rule-types/sshd';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const MAIN = '/etc/ssh/sshd_config';
const INCLUDE = 'Include /etc/ssh/sshd_config.d/*.conf\n';
const wanted = { settings: { PermitRootLogin: 'no', MaxAuthTries: 4 } };

/** The file and content that an inspection plans to write. */
async function written(settings: Record<string, string | number>) {
  const { changes } = await machine.inspect(sshd, { settings });
  return changes.map((change) =>
    change.is === 'file' ? [change.path, change.content] : change.is,
  );
}

test('a setting is written at its first occurrence, before Match blocks', async () => {
  machine.put(
    MAIN,
    '#PermitRootLogin x\npermitrootlogin yes\nPort 22\nPermitRootLogin yes\nMatch User a\nMaxAuthTries 9\n',
  );
  expect(await written(wanted.settings)).toEqual([
    [
      MAIN,
      '#PermitRootLogin x\nPermitRootLogin no\nPort 22\nMaxAuthTries 4\nMatch User a\nMaxAuthTries 9\n',
    ],
  ]);
});

test('with a leading Include directory, settings go in its first file', async () => {
  machine.put(MAIN, `\n# x\n${INCLUDE}PermitRootLogin yes\n`);
  expect(await written({ PermitRootLogin: 'no' })).toEqual([
    ['/etc/ssh/sshd_config.d/00-opsbro.conf', 'PermitRootLogin no\n'],
  ]);
});

test('a value overridden by an include is reported and moved before it', async () => {
  machine.put(MAIN, `Port 22\n${INCLUDE}PermitRootLogin no\n`);
  expect(await written({ PermitRootLogin: 'no' })).toEqual([]);
  machine.put('/etc/ssh/sshd_config.d/50-cloud.conf', 'PermitRootLogin yes\n');
  const mended = `Port 22\nPermitRootLogin no\nMaxAuthTries 4\n${INCLUDE}`;
  expect(await written(wanted.settings)).toEqual([[MAIN, mended]]);
  machine.put(MAIN, `${mended}Match User a\nMaxAuthTries 9\n`);
  expect((await machine.inspect(sshd, wanted)).differences).toEqual([]);
});

test('a setting read before the managed file is reported, also through a link', async () => {
  machine.put(MAIN, INCLUDE);
  machine.put('/etc/ssh/sshd_config.d/00-opsbro.conf', 'PermitRootLogin no\n', 0o600);
  machine.put('/etc/ssh/policy', 'PermitRootLogin yes\n');
  symlinkSync('../policy', machine.at('/etc/ssh/sshd_config.d/00-a.conf'));
  expect(await machine.inspect(sshd, { settings: { PermitRootLogin: 'no' } })).toMatchObject({
    differences: [{ what: 'PermitRootLogin in /etc/ssh/policy', expected: 'no' }],
    changes: [],
  });
});

const canCheck = existsSync('/usr/sbin/sshd') && process.getuid?.() === 0;
test.runIf(canCheck)(
  'configuration that sshd rejects is never applied',
  { tags: ['root'] },
  async () => {
    machine.put(MAIN, 'Port 22\n');
    await expect(machine.mend(sshd, { settings: { PermitRootLogin: 'perhaps' } })).rejects.toThrow(
      `${MAIN} was not changed because sshd rejected the new content`,
    );
    expect(machine.text(MAIN)).toBe('Port 22\n');
  },
);

test('a forbidden value is detected wherever sshd reads it, unless overridden', async () => {
  const refused = { PermitRootLogin: '^yes$' };
  const found = async () =>
    (await machine.inspect(sshd, { refused })).differences.map(({ what }) => what);
  machine.put(MAIN, `Port 22\n${INCLUDE}PermitRootLogin no\n`);
  machine.put('/etc/ssh/sshd_config.d/50-cloud.conf', '# x\npermitrootlogin=YES\n');
  expect(await found()).toEqual(['PermitRootLogin in /etc/ssh/sshd_config.d/50-cloud.conf']);
  machine.put('/etc/ssh/sshd_config.d/10-own.conf', 'PermitRootLogin no\nMatch User a\nX x\n');
  expect(await found()).toEqual([]);
  machine.put(MAIN, `${INCLUDE}Match User b\nPermitRootLogin yes\n`);
  expect(await found()).toEqual([`PermitRootLogin in ${MAIN}`]);
});

test('the validator creates the directory that a stopped Debian sshd lacks', async () => {
  const validator = async () =>
    (await machine.inspect(sshd, { settings: { MaxAuthTries: 4 } })).changes.at(-1).check.join(' ');
  machine.put('/etc/debian_version', '13.0\n');
  machine.put('/etc/ssh/sshd_config', 'MaxAuthTries 9\n');
  expect(await validator()).toMatch(/mkdir .*\/run\/sshd .* sshd -t -f/);
  machine.put('/run/sshd/.keep', '');
  expect(await validator()).toBe('sshd -t -f {file}');
});

test.each([
  ['PermitRootLogin yes\n', ['PermitRootLogin prohibit-password\n'], 1],
  ['PermitRootLogin no\n', [], 0],
  ['Port 22\n', [], 0],
  ['PermitRootLogin prohibit-password\nMatch User a\nPermitRootLogin yes\n', [], 1],
  ['PermitRootLogin no\nMatch User a\nPermitRootLogin yes\n', [], 1],
])('instead replaces only a forbidden value: %j', async (text, contents, count) => {
  machine.put(MAIN, text);
  const { changes, differences } = await machine.inspect(sshd, {
    refused: { PermitRootLogin: '^yes$' },
    instead: { PermitRootLogin: 'prohibit-password' },
  });
  expect(changes.map(({ content }) => content)).toEqual(contents);
  expect(differences).toHaveLength(count);
});

test.each([{ settings: { PermitRootLogin: 'no' } }, { refused: { UsePAM: '^no$' } }])(
  '%j is in doubt only if an installed sshd does not answer',
  async (parameters) => {
    machine.put(MAIN, 'PermitRootLogin no\n');
    machine.askPrefix = ['false'];
    expect(await machine.inspect(sshd, parameters)).toEqual({ differences: [], changes: [] });
    machine.put('/usr/sbin/sshd', '');
    expect(await machine.inspect(sshd, parameters)).toMatchObject({
      differences: [],
      doubt: 'sshd -T failed: exit code 1',
    });
  },
);
