// What `.ci/run` runs besides the static checks and `npm test`. The list does not depend on the
// change. Keep it under 35 minutes on two cores; everything else runs with --full.

/** Suites whose files all run. */
export const GATE_SUITES = ['server'];

/** Files and folders of the other suites. */
export const GATE_PATHS = [
  'tests/integration',
  'tests/hostile',
  // Compatibility.
  'tests/upgrade/release-5-data.test.ts',
  'tests/upgrade/accepted-files.test.ts',
  'tests/upgrade/client-types.test.ts',
  'tests/server/api/client/built-client.slow.test.ts',
  'tests/upgrade/configuration-files.test.ts',
  'tests/upgrade/declared-surface.test.ts',
  'tests/upgrade/mixed-fleet.test.ts',
  'tests/upgrade/pack-behaviour.test.ts',
  'tests/upgrade/pack-surface.test.ts',
  'tests/upgrade/server-stop.test.ts',
  // Safety properties.
  'tests/simulation/gossip.test.ts',
  'tests/simulation/raft.test.ts',
  'tests/simulation/patch-runs.test.ts',
  'tests/simulation/lockout.test.ts',
  'tests/common/alerting/engine/invariants.slow.test.ts',
  'tests/server/metrics/storage/sample-store-crash.slow.test.ts',
  'tests/hosts/coordination.test.ts',
  'tests/scripts/sql-check',
  // The product as users start it.
  'tests/e2e/problem-states.test.ts',
  'tests/scripts/launcher.test.ts',
  'tests/package/tarball.test.ts',
];

export const GATE_POSTGRES_FILE = 'tests/integration/two-servers.test.ts';
