// Covers: packs/linux/access, agent/collectors/service
import { expect, test } from 'vitest';
import { canCompareWith } from '@/tests/agent/compliance/formats/differential';
import { TEST_SEED } from '@/tests/support/seed';
import { generatedHost } from './generated-host';
import { LOGIN_PROGRAMS, runLogins } from './run-logins';

const COUNT = Number(process.env.OPSBRO_TEST_LOGIN_HOSTS ?? 40);

test.runIf(canCompareWith(...LOGIN_PROGRAMS))(
  'real logins and real sudo never contradict the inventory of a generated host',
  { timeout: 10_000 * COUNT },
  async () => {
    const seeds = Array.from({ length: COUNT }, (_, at) => TEST_SEED * 100_000 + at);
    const hosts = seeds.map((seed) => generatedHost(seed, Date.now()));
    const results = await runLogins(hosts);
    expect(results).toHaveLength(COUNT);
    for (const [at, { wrong, written }] of results.entries())
      expect.soft([...wrong, ...written], JSON.stringify(hosts[at])).toEqual([]);
    const verdicts = results
      .flatMap(({ inventory }) => inventory.accounts.filter(({ uid }) => uid !== 0))
      .flatMap(({ keyLogin, passwordLogin, admin }) => [keyLogin, passwordLogin, admin]);
    const shareOf = (verdict: string): number =>
      verdicts.filter((each) => each === verdict).length / verdicts.length;
    // Answering "unknown" to everything would never be wrong.
    expect(shareOf('unknown')).toBeLessThan(0.35);
    expect(Math.min(shareOf('yes'), shareOf('no'))).toBeGreaterThan(0.15);
  },
);
