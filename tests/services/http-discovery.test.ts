// Covers: agent/cluster/dns
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { httpSdTargets } from '@/agent/cluster/dns/http-sd';
import { buildCatalog } from '@/agent/cluster/dns/service-catalog';
import { viewOf } from '../support/member-view';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const PROMETHEUS = '/usr/bin/prometheus';

/** Prometheus lists a dropped target without scraping it. */
const configuration = (port: number): string => `scrape_configs:
  - job_name: shop
    http_sd_configs: [{url: "http://127.0.0.1:${port}/?role=shop.web", refresh_interval: 1s}]
    relabel_configs: [{action: drop, regex: ".*", source_labels: [__address__]}]
`;

test.runIf(hasPrograms(PROMETHEUS))('Prometheus forgets the last member of a role', async () => {
  const endpoints = [{ address: '0.0.0.0', port: 8080 }];
  const services = [{ id: 'shop.web', health: 'passing', endpoints }];
  let members = [viewOf(1, { metadata: { services } })];
  await using discovery = createServer(({ url = '' }, response) => {
    const catalog = buildCatalog(members, {
      ignoreChecks: false,
      wallMs: 0,
      isPassing: () => true,
    });
    try {
      const groups = httpSdTargets(catalog, new URLSearchParams(url.slice(1)), new Map());
      response.setHeader('content-type', 'application/json').end(JSON.stringify(groups));
    } catch {
      response.writeHead(400).end();
    }
  });
  await once(discovery.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${await freePort()}`;
  await using _prometheus = await startService({
    user: 'nobody',
    prepare: (directory) =>
      writeFileSync(
        `${directory}/prometheus.yml`,
        configuration((discovery.address() as AddressInfo).port),
      ),
    command: (directory) => [
      PROMETHEUS,
      `--config.file=${directory}/prometheus.yml`,
      `--storage.tsdb.path=${directory}/data`,
      `--web.listen-address=${address}`,
    ],
    isReady: () => succeeds('/usr/bin/curl', '-sf', `http://${address}/-/ready`),
  });
  const targets = async (): Promise<string[]> => {
    const { data } = await (await fetch(`http://${address}/api/v1/targets`)).json();
    return data.droppedTargets.map(({ discoveredLabels }) => discoveredLabels.__address__);
  };
  await expect.poll(targets).toEqual([expect.stringMatching(/:8080$/)]);
  members = [viewOf(1)];
  await expect.poll(targets, { timeout: 30_000 }).toEqual([]);
});
