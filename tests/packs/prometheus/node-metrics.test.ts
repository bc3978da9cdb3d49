import { expect, test } from 'vitest';
import { readNodeMetrics } from '@/packs/prometheus/node-metrics';
import { hostWith } from '../../support/recorded-host';

async function valuesOf(files: Record<string, string>) {
  const { samples } = await readNodeMetrics(hostWith(files));
  return Object.fromEntries(samples.map(({ series, value }) => [series, value]));
}

test('kernel tables are converted to the units of node_exporter', async () => {
  const values = await valuesOf({
    '/proc/net/dev': 'header\nheader\n eth0: 1\n eth1: 2\n',
    '/sys/class/net/eth0/speed': '1000\n',
    '/sys/class/net/eth1/speed': '-1\n',
    '/proc/net/snmp': 'Tcp: RtoMin CurrEstab\nTcp: 200 7\nUdp: NoPorts\nUdp: 3\n',
    '/proc/net/sockstat': 'TCP: inuse 4 mem 2\n',
    '/proc/net/softnet_stat': '000000ff 00000010 00000000\n',
    '/proc/schedstat': 'version 15\ncpu0 0 0 0 0 0 0 3000000000 500000000 9\n',
    '/proc/sys/fs/file-nr': '96\t0\t1000\n',
  });
  expect(values).toMatchObject({
    'node_network_speed_bytes{device="eth0"}': 125_000_000,
    'node_netstat_Tcp_CurrEstab{}': 7,
    'node_netstat_Udp_NoPorts{}': 3,
    'node_sockstat_TCP_mem_bytes{}': 8_192,
    'node_softnet_dropped_total{cpu="0"}': 16,
    'node_schedstat_waiting_seconds_total{cpu="0"}': 0.5,
    'node_filefd_maximum{}': 1_000,
  });
  expect(values['node_network_speed_bytes{device="eth1"}']).toBeUndefined();
});

test('empty, truncated and malformed files yield no samples instead of zeros', async () => {
  const values = await valuesOf({
    '/proc/net/snmp': 'Tcp: CurrEstab\n',
    '/proc/net/sockstat': 'TCP: mem',
    '/proc/net/softnet_stat': 'nonsense\n',
    '/proc/sys/fs/file-nr': '',
  });
  expect(Object.keys(values).filter((name) => /_Tcp_|sockstat|softnet|filefd/.test(name))).toEqual(
    [],
  );
});
