// The Vitest suites and their files.
import { join, relative } from 'node:path';
import { root } from '../lib/set-up.mjs';

/**
 * A suite whose files are queued separately.
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} config
 * @property {string} [project]
 * @property {RegExp} [only] the files that it takes over from an earlier entry
 * @property {readonly string[]} needs
 * @property {boolean} [isOneJob] its files share a server
 * @property {Readonly<Record<string, string>>} [environment]
 */

/** The projects of `npm test`. */
const QUICK_PROJECTS = ['unit', 'unit-isolated'];

/** Artifacts that several suites share. The queue deletes them before a run. */
export const PACKAGES = { OPSBRO_TEST_PACKAGES: join(root, 'var/test-packages') };

/** Puts the temporary directory of an isolated job in memory. */
export const IN_MEMORY = { OPSBRO_TEST_IN_MEMORY: '1' };

/** @type {readonly Suite[]} */
const SUITES = [
  {
    name: 'server',
    config: 'vitest.config.ts',
    project: 'server',
    needs: [],
    environment: IN_MEMORY,
  },
  { name: 'slow', config: 'vitest.config.ts', project: 'slow', needs: ['build'] },
  // Separate, so that fewer workers load the server.
  {
    name: 'slow',
    config: 'vitest.config.ts',
    project: 'slow',
    only: /^tests.(?:server|integration|hostile)\b/,
    needs: ['build'],
    environment: IN_MEMORY,
  },
  {
    name: 'e2e',
    config: 'tests/e2e/vitest.config.ts',
    project: 'own-server',
    needs: ['build'],
    environment: IN_MEMORY,
  },
  {
    name: 'e2e',
    config: 'tests/e2e/vitest.config.ts',
    project: 'shared-server',
    needs: ['build'],
    isOneJob: true,
  },
  { name: 'lab', config: 'tests/lab/vitest.config.ts', needs: ['build'] },
  { name: 'hosts', config: 'tests/hosts/vitest.config.ts', needs: ['build', 'roots'] },
  {
    name: 'hosts',
    config: 'tests/hosts/vitest.config.ts',
    only: /coordination\.test/,
    needs: ['build'],
  },
  {
    name: 'upgrade',
    config: 'tests/upgrade/vitest.config.ts',
    needs: ['build', 'releases'],
    environment: IN_MEMORY,
  },
  {
    name: 'services',
    config: 'tests/services/vitest.config.ts',
    needs: ['build', 'roots'],
    environment: { OPSBRO_TEST_SERVICES: '1' },
  },
  {
    name: 'package',
    config: 'tests/package/vitest.config.ts',
    project: 'package',
    needs: ['packages', 'roots'],
    environment: PACKAGES,
  },
  {
    name: 'package',
    config: 'tests/package/vitest.config.ts',
    project: 'package',
    only: /tarball\.test/,
    needs: ['tarball'],
    environment: PACKAGES,
  },
  {
    name: 'game-day',
    config: 'tests/game-day/vitest.config.ts',
    needs: ['packages', 'roots'],
    environment: { ...PACKAGES, OPSBRO_GAME_DAY: 'quick' },
  },
];

/** @returns {Promise<Map<string, Suite>>} the files that are queued separately */
export async function suiteFiles() {
  const files = new Map();
  for (const suite of SUITES)
    for (const file of await filesOf(suite.config, suite.project))
      if (suite.only?.test(file) ?? true) files.set(file, suite);
  return files;
}

export function quickFiles() {
  return filesOf('vitest.config.ts', QUICK_PROJECTS);
}

/**
 * @param {string} config
 * @param {string | string[]} [project]
 * @returns {Promise<string[]>}
 */
async function filesOf(config, project = []) {
  // Imported late, because a fresh clone has no packages yet.
  const { createVitest } = await import('vitest/node');
  // Vitest sets NODE_ENV and other variables, which the jobs must not inherit.
  const environment = { ...process.env };
  const vitest = await createVitest('test', { config: join(root, config), project, watch: false });
  const specifications = await vitest.globTestSpecifications();
  await vitest.close();
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  return specifications.map(({ moduleId }) => relative(root, moduleId));
}
