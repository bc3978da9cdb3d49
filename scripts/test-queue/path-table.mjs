// The effects of a change that imports cannot show. Every entry is a file or a folder.

/**
 * @typedef {object} PathRule
 * @property {readonly string[]} paths
 * @property {readonly string[]} [runs] tests that run however long they take
 * @property {readonly string[]} [affects] tests that run if they fit, and are named otherwise
 * @property {boolean} [runsPostgres]
 */

const NEWEST_DATA = 'tests/upgrade/release-5-data.test.ts';

/** @type {readonly PathRule[]} */
export const PATH_TABLE = [
  {
    paths: ['prisma', 'prisma.config.ts', 'server/db'],
    runs: [NEWEST_DATA],
    affects: ['tests/server', 'tests/integration', 'tests/upgrade'],
    runsPostgres: true,
  },
  {
    paths: ['packs'],
    runs: ['tests/upgrade/pack-surface.test.ts'],
    affects: ['tests/packs'],
  },
  { paths: ['docs/tutorials'], runs: ['tests/docs/tutorials.slow.test.ts'] },
  { paths: ['docs', 'examples'], runs: ['tests/docs/examples.slow.test.ts'] },
  {
    paths: ['docs/guides/client.md'],
    runs: ['tests/server/api/client/examples.slow.test.ts'],
  },
  {
    paths: ['examples'],
    affects: ['tests/agent/cli/devices-command.slow.test.ts', 'tests/game-day/patching.test.ts'],
  },
  { paths: ['app'], runs: ['tests/e2e/shared-server/every-page.test.ts'], affects: ['tests/e2e'] },
  {
    paths: ['agent/patching', 'server/patching', 'common/fleet/patch.ts'],
    runs: ['tests/game-day/patching.test.ts'],
  },
  {
    paths: ['agent/alerting', 'common/alerting', 'server/alerting'],
    runs: ['tests/game-day/game-day.test.ts'],
  },
  { paths: ['agent/compliance'], runs: ['tests/upgrade/pack-behaviour.test.ts'] },
  { paths: ['common/protocol'], runs: ['tests/upgrade/mixed-fleet.test.ts'] },
  // These tests start the built programs, and use most of them.
  {
    paths: ['agent', 'common', 'packs', 'server'],
    affects: ['tests/upgrade', 'tests/integration', 'tests/agent/cli', 'tests/docs'],
  },
  { paths: ['scripts'], affects: ['tests/scripts'] },
  { paths: ['package.json', 'package-lock.json'], runs: ['tests/package/tarball.test.ts'] },
  // Any test can depend on these.
  {
    paths: [
      'package-lock.json',
      'tests/fixtures',
      'tests/support/suite-config.ts',
      'vitest.config.ts',
    ],
    affects: ['tests'],
  },
];
