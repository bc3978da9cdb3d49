// @module-tag linux
import { execFileSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { gitCheckout } from '@/agent/compliance/rule-types/git-checkout';
import { ComplianceRig } from '../compliance-rig';
import { runRule, runRules } from '../enforce-rules';

let rig: ComplianceRig;
beforeEach(async () => {
  rig = new ComplianceRig();
  await nextMinute();
  rig.machine.put('/origin/file', '');
  git('init', '--quiet', '--initial-branch=main');
  commit('one');
});
afterEach(() => rig.stop());

const git = (...words: string[]) =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...words], {
    cwd: rig.machine.at('/origin'),
  });

function commit(text: string): void {
  rig.machine.put('/origin/file', text);
  git('add', '.');
  git('commit', '--quiet', '-m', text);
}

async function nextMinute(): Promise<void> {
  rig.load({});
  await rig.clock.advance(61_000);
}

const checkout = (name: object) => ({
  'git-checkout': { directory: '/site', url: rig.machine.at('/origin'), ...name },
});

test('a branch is followed, also when it is rewritten', async () => {
  const rule = checkout({ branch: 'main' });
  for (const change of [
    () => undefined,
    () => commit('two'),
    () => git('reset', '--hard', 'HEAD~'),
  ]) {
    change();
    await nextMinute();
    expect((await runRule(rig, rule)).state).toBe('fixed');
    expect(rig.machine.text('/site/file')).toBe(rig.machine.text('/origin/file'));
  }
  expect((await runRule(rig, rule)).state).toBe('compliant');
});

test('frequent commits are no remediation loop, but repeated resets are', async () => {
  const states = async (change: (at: number) => unknown) => {
    const found: string[] = [];
    for (let at = 0; at < 5; at++) {
      change(at);
      await rig.clock.advance(61_000);
      await rig.open.passes.settled();
      found.push((await rig.run('site'))[0].hold ?? rig.machine.text('/site/file'));
    }
    return found;
  };
  await runRule(rig, checkout({ branch: 'main' }));
  expect(await states((at) => commit(String(at)))).toEqual(['0', '1', '2', '3', '4']);
  const reset = () => git('-C', rig.machine.at('/site'), 'checkout', '--quiet', 'HEAD~');
  expect(await states((at) => at < 4 && reset())).toContain('loop');
});

test('a tag is not confused with a branch or a longer name', async () => {
  git('tag', '--annotate', '-m', 'x', 'v1');
  commit('two');
  git('branch', 'v1');
  git('branch', 'x/refs/tags/v3');
  await runRule(rig, checkout({ tag: 'v1' }));
  expect(rig.machine.text('/site/file')).toBe('one');
  commit('three');
  git('tag', '--annotate', '-m', 'x', 'v2');
  commit('four');
  expect((await runRule(rig, checkout({ tag: 'v2' }))).state).toBe('fixed');
  expect(await runRule(rig, checkout({ tag: 'v3' }))).toMatchObject({
    state: 'error',
    reason: expect.stringContaining('does not have it'),
  });
  expect(rig.machine.text('/site/file')).toBe('three');
});

test('an unreachable remote is unknown, and holds later rules only after a deployment', async () => {
  const file = (content) => ({ 'file-content': { file: '/etc/version', content } });
  await runRules(rig, [checkout({ branch: 'main' }), file('1')]);
  renameSync(rig.machine.at('/origin'), rig.machine.at('/away'));
  await rig.clock.advance(61_000);
  await rig.open.passes.settled();
  rig.machine.put('/etc/version', 'edited');
  expect((await rig.run('site'))[0].state).toBe('unknown');
  expect([rig.machine.text('/site/file'), rig.machine.text('/etc/version')]).toEqual(['one', '1']);
  expect(rig.open.outstanding()).toMatchObject([{ code: 'unknown' }]);
  await runRules(rig, [checkout({ tag: 'v2' }), file('2')]);
  expect(rig.machine.text('/etc/version')).toBe('1');
});

test('a preview contacts no remote that is not deployed', async () => {
  const ask = vi.fn();
  const view = { ...rig.machine.view, ask, undeployed: 'preview' } as const;
  const inspect = () => gitCheckout.inspect(checkout({ branch: 'main' })['git-checkout'], view);
  expect((await inspect()).changes).toHaveLength(3);
  rig.machine.put('/site/.git/HEAD', 'ref: refs/heads/main');
  expect(await inspect()).toMatchObject({
    changes: [],
    doubt: expect.stringContaining('deployed'),
  });
  expect(ask).not.toHaveBeenCalled();
});

test.each([
  {},
  { tag: 'a', branch: 'b' },
  { tag: 'v*' },
  { tag: '' },
  { branch: '--all' },
  { branch: 'a..b' },
  { tag: 1.2 },
])('%j is rejected', (name) => {
  expect(gitCheckout.parameters.safeParse(checkout(name)['git-checkout']).success).toBe(false);
});
