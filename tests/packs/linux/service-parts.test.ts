// @module-tag linux
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseMonitorData } from '@/packs/linux/supervisors/pm2';
import { parseProcessInfo } from '@/packs/linux/supervisors/supervisord';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import { shippedPack } from '../../support/pack-parameters';
import { ServiceHost } from './service-host';

const OLD = { ageMinutes: 60 };
const FORGET = '. If it is no longer needed, select Forget';
const CLOSED = `listeners warning: shop.service is running, but no longer listens on port 8080${FORGET}`;

/** A service whose worker holds the ports. */
async function shop(ports = [8080], command = 'shopd') {
  const host = new ServiceHost();
  const main = host.start({ command: 'shopd', unit: 'shop.service', ...OLD });
  const worker = host.start({ command, parent: main, ports, ...OLD });
  await host.pass(2);
  return { host, main, worker };
}

describe('listeners', () => {
  test('a closed port warns within three minutes, and until it returns', async () => {
    const { host, main, worker } = await shop();
    host.end(worker);
    expect(await host.pass(3)).toEqual([CLOSED]);
    host.watched.restart({ keepsMemory: true });
    expect(await host.pass(20)).toEqual([]);
    host.start({ command: 'shopd', parent: main, ports: [8080] });
    expect(await host.pass(2)).toEqual(['listeners ok: port 8080 of shop.service is open']);
  });

  test('a forgotten port stays quiet', async () => {
    const { host, worker } = await shop();
    host.end(worker);
    await host.pass(3);
    expect(host.watched.agent.runner.forget('tcp/8080')).toEqual(['linux.listeners']);
    await host.pass(5);
    expect(host.watched.agent.states('listeners')).toEqual({});
  });

  test.each([
    [8, []],
    [14, [CLOSED]],
  ])('a port that an old process opens for %i minutes', async (minutes, expected) => {
    const { host, worker } = await shop([]);
    host.listen(worker, [8080]);
    await host.pass(minutes);
    host.listen(worker, []);
    expect(await host.pass(4)).toEqual(expected);
  });

  test('a stopped service is quiet, but must open its port after the next start', async () => {
    const { host, main, worker } = await shop();
    host.end(main, worker);
    expect(await host.pass(20)).toEqual([]);
    host.start({ command: 'shopd', unit: 'shop.service' });
    expect(await host.pass(5)).toEqual([]);
    expect(await host.pass(3)).toEqual([CLOSED]);
  });

  test('one of two ports closes without a restart or a reload', async () => {
    const { host, worker } = await shop([8080, 8081]);
    host.listen(worker, [8081]);
    expect(await host.pass(3)).toEqual([CLOSED]);
  });

  test.each<[string, (host: ServiceHost, main: number) => unknown]>([
    ['another port', (host, parent) => host.start({ command: 'shopd', parent, ports: [8082] })],
    ['a reload', (host, parent) => host.start({ command: 'shopd', parent, ports: [8081] })],
    [
      'another service',
      (host) => host.start({ command: 'newd', unit: 'new.service', ports: [8080, 8081] }),
    ],
    [
      'a slow worker',
      async (host, parent) => {
        const worker = host.start({ command: 'shopd', parent });
        expect(await host.pass(4)).toEqual([]);
        host.listen(worker, [8080, 8081]);
      },
    ],
    [
      'a removal',
      (host, main) => {
        host.end(main);
        host.disabled.add('shop.service');
      },
    ],
  ])('a worker that gives way to %s is quiet', async (_, change) => {
    const { host, main, worker } = await shop([8080, 8081]);
    host.end(worker);
    await change(host, main);
    expect(await host.pass(20)).toEqual([]);
  });

  test('a random port is neither expected nor a replacement', async () => {
    const { host, main, worker } = await shop([8080, 41_000]);
    host.listen(worker, []);
    host.listen(main, [42_000]);
    expect(await host.pass(15)).toEqual([CLOSED]);
  });

  test.each([
    ['a login session', 'sshd', 'sshd-session'],
    ['a cron job', 'cron', 'backup'],
    ['a container', 'dockerd', 'docker-proxy'],
  ])('the port of %s is not expected', async (_, daemon, command) => {
    const host = new ServiceHost();
    const parent = host.start({ command: daemon, unit: `${daemon}.service`, ...OLD });
    const child = host.start({ command, parent, ports: [6010], ...OLD });
    await host.pass(12);
    host.end(child);
    expect(await host.pass(5)).toEqual([]);
  });

  test("an outage that the service's own pack reports is not reported again", async () => {
    const agent = new RunningChecks(shippedPack('linux'));
    agent.runner.load([shippedPack('linux'), shippedPack('redis')]);
    const item = { name: 'tcp/6379', item_unit: 'redis-server.service', text: '', learned: true };
    const up = { available: 1, version: '7', latency_ms: 1 };
    agent.data = { redis: up, service_parts: { listeners: [item], missing: {} } };
    await agent.collect(4);
    agent.data.redis = { available: 0, problem: 'connection refused' };
    agent.data.service_parts = { listeners: [], missing: { 'tcp/6379': 'closed' } };
    expect(await agent.collect(10)).toEqual([]);
    agent.data.redis = up;
    expect(await agent.collect(6)).toEqual([expect.stringMatching(/^listeners warning/)]);
  });
});

test('the cost of a run does not grow with the number of workers or connections', async () => {
  const { host, main } = await shop();
  for (let at = 0; at < 100; at++) host.start({ command: 'shopd', parent: main, ...OLD });
  await host.pass(1);
  host.reads.length = 0;
  await host.pass(6);
  // The processes collector has already read these.
  const own = host.reads.filter((path) => !/^\/proc(?:\/\d+\/stat)?$/.test(path));
  expect(own.length / 12).toBeLessThanOrEqual(6);
  expect(own.filter((path) => path === '/proc/net/tcp')).toHaveLength(2);
});

describe('programs', () => {
  test('a program that held a port is one problem', async () => {
    const { host, worker } = await shop([8080], 'python3 /srv/web.py --token secret');
    host.end(worker);
    expect(await host.pass(10)).toEqual([
      `service-programs warning: python3 /srv/web.py is no longer running in shop.service${FORGET}`,
    ]);
  });

  test.each([
    ['a recycled worker', 'mailer', 'mailer'],
    ['a replaced program', 'mailer', 'mailer2'],
    ['a pool that shrinks', 'shopd', undefined],
  ])('%s is quiet', async (_, before, after) => {
    const { host, main, worker } = await shop([], before);
    host.end(worker);
    if (after) host.start({ command: after, parent: main });
    expect(await host.pass(15)).toEqual([]);
  });

  test.each([
    [1, [expect.stringMatching(/warning: mailer is no longer running/)]],
    [3, []],
  ])(
    'a program that is restarted after every %i updates of the process table',
    async (updates, expected) => {
      const { host, main, worker } = await shop([], 'mailer');
      let [current, count] = [worker, 0];
      host.beforeUpdate = () => {
        if (count++ % updates !== 0) return;
        host.end(current);
        current = host.start({ command: 'mailer', parent: main });
      };
      expect(await host.pass(10)).toEqual(expected);
    },
  );

  test('a long job and the helper of a packaged daemon may end', async () => {
    const { host, main } = await shop([]);
    host.packaged.add('postfix.service');
    const master = host.start({ command: 'master', unit: 'postfix.service', ...OLD });
    const helper = host.start({ command: 'smtpd', parent: master, ...OLD });
    const job = host.start({ command: 'ffmpeg', parent: main });
    await host.pass(20);
    host.end(helper, job);
    expect(await host.pass(5)).toEqual([]);
  });

  test('the child of a supervisor that cannot be asked is expected, whenever it started', async () => {
    const host = new ServiceHost();
    host.packaged.add('s6.service');
    const parent = host.start({ command: 's6-supervise', unit: 's6.service', ...OLD });
    const child = host.start({ command: 'mailer', parent });
    await host.pass(11);
    host.end(child);
    expect(await host.pass(3)).toEqual([expect.stringMatching(/warning: mailer is no longer/)]);
  });

  test.each([
    ['u', [expect.stringMatching(/warning: web is no longer .*: it keeps restarting/)]],
    ['d', []],
  ])('a runit program that is down and wanted as %s', async (wanted, expected) => {
    const host = new ServiceHost();
    const parent = host.start({ command: 'runsv', unit: 'runit.service', ...OLD });
    const child = host.start({ command: 'python3', parent, ports: [8080], ...OLD });
    host.links[`/proc/${parent}/cwd`] = '/sv/web';
    const status = (want: string, pid: string) =>
      Object.assign(host.files, {
        '/sv/web/supervise/status': `@\ufffd\0${want}\0\0`,
        '/sv/web/supervise/pid': pid,
      });
    status('u', `${child}\n`);
    await host.pass(2);
    host.end(child);
    status(wanted, '');
    expect(await host.pass(10)).toEqual(expected);
  });
});

const member = (name: string, value: string | number) =>
  `<member>\n<name>${name}</name>\n<value><string>${value}</string></value>\n</member>`;
const processInfo = (statename: string, pid = 0, spawnerr = '') =>
  `<array><data><value><struct>${Object.entries({
    name: 'web',
    group: 'web',
    statename,
    pid,
    spawnerr,
  })
    .map(([name, value]) => member(name, value))
    .join('')}</struct></value></data></array>`;

describe('Supervisor', () => {
  async function supervised() {
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-supervisor-'));
    const path = join(directory, 'socket');
    const host = new ServiceHost();
    const parent = host.start({ command: 'supervisord', unit: 'supervisor.service', ...OLD });
    const child = host.start({ command: 'python3', parent, ports: [8080], ...OLD });
    const api = { xml: processInfo('RUNNING', child) };
    const server = createServer((_, response) => response.end(api.xml)).listen(path);
    onTestFinished(() => {
      server.close();
      rmSync(directory, { recursive: true, force: true });
    });
    host.files['/proc/net/unix'] = '0: 2 0 00010000 0001 01 77 /run/supervisor.sock.5\n';
    host.files[`/proc/${parent}/status`] = 'Uid:\t1000\t1000\n';
    host.links[`/proc/${parent}/fd/4`] = 'socket:[77]';
    host.overrides = { openSocket: () => ({ path, close: () => undefined }) };
    await host.pass(2);
    host.end(child);
    return { host, api };
  }

  test('a program that fails after a deliberate stop is reported with its state', async () => {
    const { host, api } = await supervised();
    api.xml = processInfo('STOPPED');
    expect(await host.pass(10)).toEqual([]);
    api.xml = processInfo('FATAL', 0, 'Exited too quickly');
    expect(await host.pass(3)).toEqual([
      `service-programs warning: web is no longer running in supervisor.service: Supervisor reports FATAL (Exited too quickly)${FORGET}`,
    ]);
    api.xml = '<fault/>';
    await host.pass(3);
    expect(host.watched.agent.states('service-programs')).toEqual({
      'supervisor.service/web': 'warning',
    });
  });

  test.each([
    ['has finished', processInfo('EXITED')],
    ['was removed', '<array><data></data></array>'],
  ])('a program that %s is quiet, and so is its port', async (_, xml) => {
    const { host, api } = await supervised();
    api.xml = xml;
    expect(await host.pass(10)).toEqual([]);
  });

  test('a truncated response is an error', () => {
    expect(() => parseProcessInfo(processInfo('FATAL').slice(0, -10))).toThrow('no list');
  });
});

test('pm2 distinguishes running, stopped and failed programs', () => {
  const list = ['online', 'stopped', 'errored'].map((status, at) => ({
    name: status,
    pid: at === 0 ? 7 : 0,
    pm2_env: { status, TOKEN: 'secret' },
  }));
  const field = Buffer.from(`j:${JSON.stringify({ args: [list] })}`);
  const message = Buffer.concat([Buffer.from([0x12, 0, 0, 0, 0]), field]);
  message.writeUInt32BE(field.length, 1);
  expect(parseMonitorData(message)).toEqual([
    { name: 'online', pid: 7 },
    { name: 'stopped' },
    { name: 'errored', failure: 'pm2 reports errored' },
  ]);
  expect(() => parseMonitorData(message.subarray(0, 40))).toThrow(SyntaxError);
});

describe('user services', () => {
  const MANAGER = '/user.slice/user-1000.slice/user@1000.service';
  const LINK = '/home/alice/.config/systemd/user/default.target.wants/shop.service';
  const LINGER = '/var/lib/systemd/linger/alice';

  async function alice(change: (files: Record<string, string>) => unknown = () => undefined) {
    const host = new ServiceHost();
    Object.assign(host.files, {
      '/etc/passwd': 'alice:x:1000:1000::/home/alice:/bin/sh\n',
      [LINGER]: '',
      [LINK]: '[Service]\n',
    });
    change(host.files);
    const parent = host.start({ command: 'systemd', unit: `${MANAGER}/init.scope`, ...OLD });
    const unit = `${MANAGER}/app.slice/shop.service`;
    const service = host.start({ command: 'shopd', unit, parent, ports: [8080], ...OLD });
    await host.pass(2);
    host.end(service);
    return host;
  }

  test('a crash is one problem, which ends when the service is disabled', async () => {
    const host = await alice();
    expect(await host.pass(3)).toEqual([
      `user-services warning: the user service alice/shop.service is enabled but not running: see systemctl --user -M alice@ status shop.service${FORGET}`,
    ]);
    delete host.files[LINK];
    await host.pass(2);
    expect(host.watched.agent.states('user-services')).toEqual({});
  });

  test.each<[string, (files: Record<string, string>) => unknown]>([
    ['of a user who does not linger', (files) => delete files[LINGER]],
    ['that is not enabled', (files) => delete files[LINK]],
    ['that runs once', (files) => Object.assign(files, { [LINK]: 'Type=oneshot\n' })],
  ])('a service %s may end', async (_, change) => {
    const host = await alice(change);
    expect(await host.pass(5)).toEqual([]);
  });
});
