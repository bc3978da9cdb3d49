// @module-tag gnu
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, readlinkSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Change } from '@/agent/compliance/planning/change';
import { shellCommand } from '@/agent/compliance/planning/change-command';
import { allowCommand } from '@/agent/compliance/safeguards/allowlist';
import { hashOfText } from '@/common/node/text-hash';
import { SmallMachine } from './small-machine';

const NAME = `/etc/it's a "file" $HOME; *`;
let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

describe.each(['sh', 'bash'])('in %s, the command for a change', (shell) => {
  const run = (...changes: Change[]) =>
    spawnSync(shell, ['-c', shellCommand(changes)], { cwd: machine.root }).status;
  const write = (was: string | null, content: string, more = {}): Change => ({
    is: 'file',
    path: machine.at(NAME),
    was,
    content,
    rights: {},
    ...more,
  });

  test.each([
    ['a\nb\nc\nd\n', 'a\nx\nc\nd\ne\n'],
    ['a\nb', 'x\nb'],
    ['a\r\nb', 'a\r\nb\r\n'],
    ['a\n', ''],
    ['', `-n 100%s \\c \\n 'a' "b" $(echo c) \`echo d\` !e\t\u001b1 é\u202e\n`],
    [null, 'new\n'],
  ])('turns %j into %j', (was, content) => {
    if (was !== null) machine.put(NAME, was, 0o640);
    expect(run(write(was, content, { check: ['test', '-f', '{file}'] }))).toBe(0);
    expect([machine.text(NAME), machine.mode(NAME)]).toEqual([
      content,
      was === null ? 0o644 : 0o640,
    ]);
  });

  test.each(['\u0003id', '\u001b[201~', '\r', '\t', '\u0015', '\u202e', "'\u007f\n"])(
    'can be pasted in a terminal if a name contains %j',
    (text) => {
      const name = `/etc/a${text}`;
      const path = machine.at(name);
      const changes: Change[] = [
        { is: 'command', object: '', timeoutMs: 1, words: ['touch', path] },
        { is: 'rights', path, rights: { mode: 0o604 } },
        { is: 'link', path: `${path}.link`, target: text, was: null },
      ];
      for (const command of [shellCommand(changes), allowCommand('file', changes, [[text]])])
        expect(command.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
      expect(run(...changes)).toBe(0);
      expect([machine.mode(name), readlinkSync(`${path}.link`)]).toEqual([0o604, text]);
    },
  );

  test('leaves a file alone if it was edited since, or if its validator fails', () => {
    machine.put(NAME, 'edited\n');
    for (const change of [
      write('a\n', 'b\n'),
      write(null, 'b\n'),
      write('edited\n', 'b\n', { check: ['false'] }),
    ])
      expect(run(change)).toBe(1);
    expect(machine.text(NAME)).toBe('edited\n');
  });

  test('creates, links, downloads, extracts and removes', () => {
    const path = machine.at(NAME);
    const [link, archive] = [`${path}/link`, machine.at('/a b.tar')];
    execFileSync('tar', ['-cf', archive, '-C', machine.at('/etc'), 'group']);
    const hash = {
      algorithm: 'sha256',
      digits: hashOfText(machine.text('/etc/group') ?? ''),
    } as const;
    const download = (from: string): Change => ({
      is: 'download',
      path: `${path}/copy`,
      url: pathToFileURL(machine.at(from)).href,
      hash,
      was: null,
      rights: {},
    });
    expect(
      run(
        { is: 'directory', path, rights: {} },
        { is: 'link', path: link, target: '-a b', was: null },
        { is: 'unpack', path, archive },
        download('/etc/group'),
      ),
    ).toBe(0);
    expect(readlinkSync(link)).toBe('-a b');
    chmodSync(path, 0o2775);
    expect(
      run(
        { is: 'rights', path, isDirectory: true, rights: { mode: 0o700, gid: process.getgid?.() } },
        { is: 'remove', path: link, was: { is: 'link', target: '-a b' } },
      ),
    ).toBe(0);
    expect([machine.mode(NAME), machine.names(NAME)]).toEqual([0o700, ['copy', 'group']]);
    expect(run(download('/etc/passwd'))).toBe(1);
  });

  test('passes arguments unchanged, and stops at an unexpected exit code', () => {
    const command = (words: string[], more = {}): Change => ({
      is: 'command',
      object: '',
      timeoutMs: 1,
      words,
      ...more,
    });
    const touch = command(['touch', '{target}'], { target: machine.at(NAME) });
    run(command(['sh', '-c', 'exit 4'], { okCodes: [2, 3] }), touch);
    expect(machine.text(NAME)).toBeUndefined();
    run(
      command(['sh', '-c', 'exit 3'], { okCodes: [2, 3] }),
      command(['false'], { okCodes: 'any' }),
      touch,
    );
    expect(machine.text(NAME)).toBe('');
  });
});
