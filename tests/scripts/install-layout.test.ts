import { lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { userDataDirectory } from '@/common/node/install-layout.mjs';
import { defaultServerData } from '@/server/cli/default-data';
import { launchOptions } from '../../scripts/lib/launch-options.mjs';
import { isPacking, repairGlobalGitInstall } from '../../scripts/package/npm-lifecycle.mjs';
import { PROJECT } from './launched';

test.each([
  ['linux', { HOME: '/home/u' }, '/home/u/.local/share/opsbro'],
  ['linux', { HOME: '/home/u', XDG_DATA_HOME: '/data' }, '/data/opsbro'],
  ['linux', { HOME: '/home/u', XDG_DATA_HOME: 'relative' }, '/home/u/.local/share/opsbro'],
  ['darwin', { HOME: '/Users/u' }, '/Users/u/Library/Application Support/opsbro'],
  ['win32', { LOCALAPPDATA: 'C:\\Local' }, 'C:\\Local\\opsbro'],
] as const)('the data directory on %s with %j is %s', (platform, env, expected) => {
  expect(userDataDirectory(env, platform)).toBe(expected);
});

test('a checkout stores its data in ./var', () => {
  expect(launchOptions([]).data).toBe(join(PROJECT, 'var'));
  expect(defaultServerData(PROJECT)).toBe(join(PROJECT, 'var'));
});

test('the prepare hook builds only when npm packs the checkout', () => {
  expect(isPacking(PROJECT, { npm_package_resolved: PROJECT })).toBe(true);
  expect(isPacking(PROJECT, { npm_package_resolved: 'null' })).toBe(false);
  expect(isPacking(PROJECT, {})).toBe(false);
});

test.each([
  ['git-cloneA1b2C3', false],
  ['linked-checkout', true],
])('a global symlink to %s is preserved: %s', (name, isPreserved) => {
  const prefix = mkdtempSync(join(tmpdir(), 'opsbro-prefix-'));
  onTestFinished(() => rmSync(prefix, { recursive: true }));
  const [root, link] = [join(prefix, name), join(prefix, 'lib/node_modules/opsbro')];
  for (const directory of [root, dirname(link)]) mkdirSync(directory, { recursive: true });
  symlinkSync(root, link);
  repairGlobalGitInstall(root, { npm_config_global_prefix: prefix });
  expect(lstatSync(link).isSymbolicLink()).toBe(isPreserved);
});
