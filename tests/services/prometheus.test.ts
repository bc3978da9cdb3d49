// Covers: packs/prometheus
import { describe, expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const EXPORTER = '/usr/bin/prometheus-node-exporter';

describe.runIf(hasPrograms(EXPORTER))('node_exporter', () => {
  test('is scraped in full and reported when it is down', async () => {
    const port = await freePort();
    const pack = await packOnMachine('prometheus', { targets: [`${port} job=node`] });
    using _ = pack;
    {
      await using _exporter = await startService({
        user: 'nobody',
        command: () => [EXPORTER, `--web.listen-address=127.0.0.1:${port}`],
        isReady: () => succeeds('/usr/bin/curl', '-sf', `http://127.0.0.1:${port}/metrics`),
      });
      expect(await pack.run()).toMatchObject({ state: 'ok', reason: '' });
      expect(pack.value('targets.node.samples')).toBeGreaterThan(300);
      expect(pack.value('refused.malformed')).toBe(0);
      expect(await pack.verdicts.groups()).toEqual(['prometheus-scrape']);
      expect(await pack.verdicts.check('answers')).toMatch(/^ok/);
    }
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(
      /^critical: node is down .*connection refused/,
    );
  });
});
