// Covers: packs/linux
import { expect, test } from 'vitest';
import { createSystemHost } from '@/agent/collectors/system-host';
import { type Exposition, readExposition, readSeries } from '@/packs/prometheus/exposition';
import { readNodeMetrics } from '@/packs/prometheus/node-metrics';
import { FakeClock } from '../support/fake-clock';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const EXPORTER = '/usr/bin/prometheus-node-exporter';
const COLLECTORS =
  'cpu stat loadavg meminfo vmstat diskstats netdev netclass pressure filesystem netstat sockstat softnet schedstat filefd entropy conntrack';

/** Other tests add and remove interfaces and mounts, so only `lo` and `/` are compared. */
function valuesOf({ samples }: Exposition): Map<string, number> {
  const entries = samples.map(({ series, value }) => {
    const { name = '', labels = [] } = readSeries(series) ?? {};
    return [[name, ...labels.map((pair) => pair.join('=')).sort()].join(' '), value] as const;
  });
  const isVolatile =
    /^node_(?:time|uname|network(?!.* device=lo$)|filesystem(?!.* mountpoint=\/$))/;
  return new Map(entries.filter(([key]) => !isVolatile.test(key)));
}

test.runIf(hasPrograms(EXPORTER))(
  'node metrics have the names, labels and units of node_exporter',
  async () => {
    const address = `127.0.0.1:${await freePort()}`;
    const flags = COLLECTORS.split(' ').map((name) => `--collector.${name}`);
    // Debian's build excludes `lo` by default.
    flags.push('--collector.netdev.device-exclude=^$', '--collector.netstat.fields=.*');
    await using _ = await startService({
      user: 'nobody',
      prepare: () => undefined,
      command: () => [
        EXPORTER,
        `--web.listen-address=${address}`,
        '--collector.disable-defaults',
        ...flags,
      ],
      isReady: () => succeeds('/usr/bin/curl', '-sf', `http://${address}/`),
    });
    const scrape = async () =>
      valuesOf(readExposition(await (await fetch(`http://${address}/metrics`)).text(), false));
    const before = await scrape();
    const ours = valuesOf(await readNodeMetrics(createSystemHost(new FakeClock(0))));
    const after = await scrape();
    expect(ours.size).toBeGreaterThan(80);
    expect([...ours.keys()].filter((key) => !after.has(key))).toEqual([]);
    // Counters and constants lie between the two scrapes. The kernel's iowait can decrease.
    const comparable = [...ours].filter(([key]) =>
      /_total(?!.*iowait)|MemTotal|_size_bytes|mtu|netstat_Tcp_InSegs/.test(key),
    );
    const outside = comparable.filter(
      ([key, value]) =>
        value < Number(before.get(key)) - 0.001 || value > Number(after.get(key)) + 0.001,
    );
    expect(outside).toEqual([]);
  },
);
