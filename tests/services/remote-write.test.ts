// Covers: server/metrics/prometheus
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { until } from '../scripts/launched';
import { startTestAgent } from '../server/ingest/test-agent';
import { gauge } from '../server/metrics/graphite/fleet';
import { apiToken } from '../support/api-token';
import { startTestServer } from '../support/test-server';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const PROMETHEUS = '/usr/bin/prometheus';

function configuration(url: string, token: string, port: number): string {
  return `
global: { scrape_interval: 1s }
scrape_configs:
  - job_name: self
    static_configs: [{ targets: ['127.0.0.1:${port}'] }]
remote_write:
  - url: ${url}/api/prometheus/api/v1/write
    authorization: { credentials: ${token} }
    queue_config: { batch_send_deadline: 1s }
`;
}

/** A Prometheus that accepts remote write. */
async function receivingPrometheus(port: number) {
  return await startService({
    user: 'nobody',
    prepare: (directory) => writeFileSync(join(directory, 'prometheus.yml'), ''),
    command: (directory) => [
      PROMETHEUS,
      '--web.enable-remote-write-receiver',
      `--config.file=${directory}/prometheus.yml`,
      `--storage.tsdb.path=${directory}/data`,
      `--web.listen-address=127.0.0.1:${port}`,
    ],
    isReady: () => succeeds('/usr/bin/curl', '-sf', `http://127.0.0.1:${port}/-/ready`),
  });
}

describe.runIf(hasPrograms(PROMETHEUS))('a real Prometheus', () => {
  test('remote-writes all it scrapes, and both return the same results', async () => {
    await using server = await startTestServer();
    const token = await apiToken(server, ['metrics:write', 'metrics:read']);
    const port = await freePort();
    const own = `http://127.0.0.1:${port}`;
    await using _ = await startService({
      user: 'nobody',
      prepare: (directory) =>
        writeFileSync(join(directory, 'prometheus.yml'), configuration(server.url, token, port)),
      command: (directory) => [
        PROMETHEUS,
        `--config.file=${directory}/prometheus.yml`,
        `--storage.tsdb.path=${directory}/data`,
        `--web.listen-address=127.0.0.1:${port}`,
      ],
      isReady: () => succeeds('/usr/bin/curl', '-sf', `${own}/-/ready`),
    });
    const ask = async (base: string, query: string) => {
      const headers = { authorization: `Bearer ${token}` };
      const response = await fetch(`${base}/api/v1/query?${new URLSearchParams({ query })}`, {
        headers,
      });
      const { data } = (await response.json()) as {
        data: { result: { value: [number, string] }[] };
      };
      return data.result.map(({ value }) => value[1]);
    };
    const ours = `${server.url}/api/prometheus`;
    await until('samples have come', async () => (await ask(ours, 'up')).length > 0);
    expect(await ask(ours, 'up{job="self"}')).toEqual(['1']);
    const count = 'count({__name__=~"prometheus_.+"})';
    await until('all series are here', async () => {
      return (await ask(ours, count))[0] === (await ask(own, count))[0];
    });
    const [failed] = await ask(own, 'sum(prometheus_remote_storage_samples_failed_total)');
    expect(failed).toBe('0');
    expect(Math.max(...Object.values(server.services.received.counts.refused))).toBe(0);
  });

  test('accepts forwarded samples', async () => {
    const port = await freePort();
    await using _ = await receivingPrometheus(port);
    const url = new URL(`http://127.0.0.1:${port}/api/v1/write`);
    const forward = { remoteWrite: { url, authorizationFile: undefined } };
    await using server = await startTestServer({ forward });
    await using agent = await startTestAgent(server, 'web');
    agent.sample(gauge('loadaverage.load1'), 0.5);
    await agent.deliver();
    const query = `http://127.0.0.1:${port}/api/v1/query?query=loadaverage_load1`;
    const found = async () =>
      ((await (await fetch(query)).json()) as { data: { result: { metric: object }[] } }).data
        .result;
    await until('it has it', async () => (await found()).length > 0);
    expect((await found())[0]?.metric).toEqual({ __name__: 'loadaverage_load1', node: 'web' });
  });
});
