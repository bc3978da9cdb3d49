// Covers: packs/haproxy
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService } from './support/service-program';

const SERVER = '/usr/sbin/haproxy';

const configuration = (directory: string, ports: { front: number; good: number; bad: number }) => `
global
  stats socket ${directory}/admin.sock mode 660 level user
  maxconn 100
defaults
  mode http
  timeout client 5s
  timeout server 5s
  timeout connect 1s
  timeout check 5s
frontend shop-in
  bind 127.0.0.1:${ports.front}
  default_backend shop
backend shop
  option httpchk GET /
  server web-1 127.0.0.1:${ports.good} check inter 100ms fall 1 rise 1
  server web-2 127.0.0.1:${ports.bad} check inter 100ms fall 1 rise 1
  server web-3 unresolved.invalid:80 init-addr none
  server web-4 127.0.0.1:${ports.bad} disabled
`;

describe.runIf(hasPrograms(SERVER))('haproxy', () => {
  test('server failures and recoveries match what HAProxy reports', async () => {
    const site = createServer((_, response) => response.end('hello')).listen(0, '127.0.0.1');
    await once(site, 'listening');
    const good = (site.address() as AddressInfo).port;
    const ports = { front: await freePort(), good, bad: await freePort() };
    await using haproxy = await startService({
      user: 'haproxy',
      prepare: (directory) =>
        writeFileSync(join(directory, 'haproxy.cfg'), configuration(directory, ports)),
      command: (directory) => [SERVER, '-db', '-f', join(directory, 'haproxy.cfg')],
      isReady: () => answers(ports.front),
    });
    const socket = join(haproxy.directory, 'admin.sock');
    using pack = await packOnMachine('haproxy', { socket });
    const servers = async () => {
      await pack.run();
      return pack.verdicts.check('servers');
    };
    await expect
      .poll(servers)
      .toBe('warning: HAProxy: server shop/web-2 is down; HAProxy: server shop/web-3 is down');
    for (let count = 0; count < 20; count += 1) await answers(ports.front);
    expect(await pack.run()).toMatchObject({ state: 'ok', reason: '' });
    expect(pack.value('frontends.shop-in.requests_per_second')).toBeGreaterThan(1);
    expect(pack.value('backends.shop.servers_up')).toBe(1);
    expect(pack.value('servers.shop/web-1.up')).toBe(1);
    expect(pack.value('connections_max')).toBe(100);
    expect(pack.facts).toMatchObject({ version: expect.stringMatching(/^\d\.\d+/) });
    expect(await pack.verdicts.groups()).toEqual(['haproxy']);
    expect(await pack.verdicts.check('answers')).toMatch(/^ok: HAProxy is up/);
    expect(await pack.verdicts.check('connections')).toMatch(/^ok: \d/);

    site.close();
    site.closeAllConnections();
    await expect
      .poll(servers)
      .toBe(
        'critical: HAProxy: no server available for backend shop; HAProxy: server shop/web-1 is down; HAProxy: server shop/web-2 is down; HAProxy: server shop/web-3 is down',
      );

    await haproxy.kill();
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^critical: HAProxy is not responding/);
  });
});

async function answers(port: number): Promise<boolean> {
  return await fetch(`http://127.0.0.1:${port}/`).then(
    ({ ok }) => ok,
    () => false,
  );
}
