import { execFileSync } from 'node:child_process';
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ConsoleRig, startConsoleRig } from '../../../support/console-rig';

let rig: ConsoleRig;
beforeAll(async () => {
  rig = await startConsoleRig();
});
afterAll(() => rig[Symbol.asyncDispose]());

test.each([
  ['missing/backup', 'no such file'],
  ['file/backup', 'not a directory'],
  ['directory', 'not a regular file'],
  ['pipe', 'not a regular file'],
  ['link-to-pipe', 'not a regular file'],
  ['x'.repeat(300), 'too long'],
])('a backup to %s is refused before it is made', async (name, cause) => {
  const folder = rig.folder({ file: '', 'directory/file': '' });
  execFileSync('sh', ['-c', 'mkfifo pipe && ln -s pipe link-to-pipe'], { cwd: folder });
  const { code, stderr } = await rig.run('backup', '--to', join(folder, name));
  expect(code).toBe(1);
  expect(stderr).toMatch(new RegExp(`^Cannot write .*${cause}.*--to`));
  expect(readdirSync(folder).sort()).toEqual(['directory', 'file', 'link-to-pipe', 'pipe']);
  expect(lstatSync(join(folder, 'pipe')).isFIFO()).toBe(true);
});
