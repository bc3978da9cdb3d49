// @module-tag linux
import { execFileSync } from 'node:child_process';
import { rmSync, utimesSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isRestored, withState } from '@/agent/compliance/applying/command-state';
import { gitCheckout } from '@/agent/compliance/rule-types/git-checkout';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const author = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
const git = (...words: string[]) =>
  execFileSync('git', ['-C', machine.at('/origin'), ...author, ...words], {
    encoding: 'utf8',
  }).trim();

function commit(text: string): string {
  machine.put('/origin/file', text);
  git('add', '.');
  git('commit', '--quiet', '-m', text);
  return git('rev-parse', 'HEAD');
}

test('a commit is cloned, and a later one fetched', async () => {
  machine.put('/origin/file', '');
  git('init', '--quiet');
  const url = machine.at('/origin');
  for (const text of ['one', 'two']) {
    const wanted = { directory: '/site', url, commit: commit(text) };
    expect((await machine.mend(gitCheckout, wanted)).differences).toEqual([]);
    expect(machine.text('/site/file')).toBe(text);
  }
});

test('a checkout is reverted only while it is at the commit that the rule set', async () => {
  machine.put('/origin/file', '');
  git('init', '--quiet');
  const [one, two, three] = ['one', 'two', 'three'].map(commit);
  const wanted = { directory: '/site', url: machine.at('/origin') };
  const checkOut = (hash) => machine.mend(gitCheckout, { ...wanted, commit: hash });
  await checkOut(one);
  const { changes } = await machine.inspect(gitCheckout, { ...wanted, commit: two });
  const begun = await withState(changes.at(-1), 'before', machine.view);
  await checkOut(two);
  const change = await withState(begun, 'after', machine.view);
  expect(await isRestored(change, machine.view)).toBe(false);
  await checkOut(three);
  await expect(isRestored(change, machine.view)).rejects.toThrow('/site has changed since');
  await checkOut(one);
  expect(await isRestored(change, machine.view)).toBe(true);
});

test('a clone interrupted before checkout is resumed', async () => {
  machine.put('/origin/file', '');
  git('init', '--quiet');
  const wanted = { directory: '/site', url: machine.at('/origin'), commit: commit('one') };
  git('clone', '--quiet', '--no-checkout', wanted.url, machine.at('/site'));
  expect((await machine.mend(gitCheckout, wanted)).differences).toEqual([]);
  expect(machine.text('/site/file')).toBe('one');
});

test('a non-repository is left unchanged', async () => {
  machine.put('/site/file', '');
  const wanted = { directory: '/site', url: 'https://x/y', commit: '0'.repeat(40) };
  const { changes, remark } = await machine.inspect(gitCheckout, wanted);
  expect([changes, remark]).toEqual([[], 'the path exists and is not a repository']);
});

test('edited and deleted files are reported without running a program of the checkout', async () => {
  for (const name of ['deleted', 'touched', 'large']) machine.put(`/origin/${name}`, name);
  machine.put('/origin/.gitattributes', 'large filter=own\n');
  git('init', '--quiet');
  const wanted = { directory: '/origin', url: machine.at('/origin'), commit: commit('one') };
  git('update-index', '--split-index');
  const marker = `touch ${machine.at('/ran')}`;
  for (const key of ['filter.own.clean', 'core.fsmonitor']) git('config', key, marker);
  machine.put('/origin/.git/hooks/post-index-change', `#!/bin/sh\n${marker}\n`, 0o755);
  const index = machine.text('/origin/.git/index');
  machine.put('/origin/untracked', '');
  for (const name of ['touched', 'large']) utimesSync(machine.at(`/origin/${name}`), 1, 1);
  expect((await machine.inspect(gitCheckout, wanted)).differences).toEqual([]);
  machine.put('/origin/file', 'two');
  rmSync(machine.at('/origin/deleted'));
  expect(await machine.inspect(gitCheckout, wanted)).toMatchObject({
    differences: [
      { what: '/origin/deleted', found: 'deleted' },
      { what: '/origin/file', found: 'modified' },
    ],
    changes: [],
  });
  expect([machine.text('/ran'), machine.text('/origin/.git/index')]).toEqual([undefined, index]);
});
