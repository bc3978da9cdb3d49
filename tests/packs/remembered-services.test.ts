import { expect, onTestFinished, test } from 'vitest';
import { CollectorOutages } from '@/agent/collectors/collector-outages';
import { forgetItem } from '@/agent/monitoring/forget-item';
import { DAY_MS } from '@/common/base/duration';
import apache from '@/packs/apache/collectors/apache';
import nginx from '@/packs/nginx/collectors/nginx';
import redis from '@/packs/redis/collectors/redis';
import { hostWith } from '../support/recorded-host';
import { smallServer } from '../support/small-server';
import { PackRig } from './pack-rig';

const INFO = 'redis_version:7.0.15\r\nrole:master\r\n';
const REFUSAL = '-NOAUTH Authentication required.\r\n';
const INSTALLED = { '/usr/bin/redis-server': '' };
const ENABLED = {
  '/run/systemd/system/x': '',
  '/etc/systemd/system/multi-user.target.wants/redis-server.service': '',
};
const running = (name: string) => ({ '/proc/7/comm': name, '/proc/7/stat': `7 (${name}) S 1` });

async function withRedis(reply = `$${INFO.length}\r\n${INFO}\r\n`) {
  const rig = new PackRig('redis', redis);
  const state = { reply };
  const server = await smallServer((socket) => socket.once('data', () => socket.end(state.reply)));
  onTestFinished(() => server[Symbol.asyncDispose]());
  rig.parameters = { 'redis.port': server.port };
  rig.setFiles(hostWith({ ...INSTALLED, ...running('redis-server') }));
  expect(await rig.check('answers')).toMatch(/^ok/);
  const stop = async (files: Record<string, string>) => {
    await server[Symbol.asyncDispose]();
    rig.setFiles(hostWith(files));
  };
  return { rig, state, stop };
}

test('a service that is not enabled stays critical across restarts', async () => {
  const { rig, stop } = await withRedis();
  await stop(INSTALLED);
  rig.restart();
  expect(await rig.check('answers', 30 * DAY_MS)).toMatch(/^critical: .*connection refused/);
});

test('an uninstalled service is not expected, even if its unit remains enabled', async () => {
  const { rig, stop } = await withRedis();
  await stop(ENABLED);
  expect(await rig.check('answers')).toBe('not for this machine');
});

test('Apache is uninstalled with its package, although Debian keeps its program', async () => {
  const rig = new PackRig('apache', apache);
  const server = await smallServer((socket) =>
    socket.once('data', () => socket.end('HTTP/1.0 404 Not Found\r\n\r\n')),
  );
  rig.parameters = { 'apache.url': `http://127.0.0.1:${server.port}/server-status?auto` };
  const installed = { '/usr/sbin/apache2': '', '/usr/sbin/apache2ctl': '' };
  rig.setFiles(hostWith({ ...installed, ...running('apache2') }));
  expect(await rig.check('answers')).toMatch(/^ok/);
  await server[Symbol.asyncDispose]();
  rig.setFiles(hostWith(installed));
  expect(await rig.check('answers')).toMatch(/^critical/);
  rig.setFiles(hostWith({ '/usr/sbin/apache2': '' }));
  expect(await rig.check('answers')).toBe('not for this machine');
});

test.each(['redis', 'redis-server', 'redis-server.service'])(
  'forgetting %s ends the service and its unit',
  async (name) => {
    const { rig, stop } = await withRedis();
    await stop({ ...INSTALLED, ...ENABLED });
    const checks = {
      reports: () => [
        { id: 'redis.answers', state: 'critical', traits: { service: 'redis' } },
        {
          id: 'linux.services',
          items: [{ name: 'redis-server.service' }, { name: 'cron.service' }],
        },
      ],
      forget: (unit: string) => [`check of ${unit}`],
    };
    expect(forgetItem({ checks, memory: rig.runner.memory }, name)).toEqual([
      'redis.answers',
      'check of redis-server.service',
    ]);
    rig.restart();
    expect(await rig.check('answers')).toBe('not for this machine');
  },
);

test('a service that starts to deny access is unknown, also after a restart', async () => {
  const { rig, state } = await withRedis();
  state.reply = REFUSAL;
  expect(await rig.check('answers')).toMatch(/^unknown: .*password required/);
  rig.restart();
  expect(await rig.check('answers')).toMatch(/^unknown: .*password required/);
  expect(await rig.check('memory')).toMatch(/^unknown/);
});

test('a service that always denied access is up, and its outage shows at the next run', async () => {
  const { rig, stop } = await withRedis(REFUSAL);
  expect(await rig.check('memory')).toBe('not for this machine');
  await stop(INSTALLED);
  expect(await rig.check('answers')).toMatch(/^critical/);
});

test.each([
  '-WRONGPASS invalid username-password pair or user is disabled.',
  '-ERR invalid password',
  "-NOPERM this user has no permissions to run the 'info' command",
  '-ERR AUTH <password> called without any password configured for the default user.',
  '-DENIED Redis is running in protected mode',
])('a stored password that never worked is an outage, not OK: %s', async (reply) => {
  const { rig, state } = await withRedis(REFUSAL);
  // One reply to AUTH, and one to INFO.
  state.reply = `${reply}\r\n`.repeat(2);
  rig.parameters['redis.password'] = 'wrong';
  rig.restart();
  expect(await rig.check('answers')).toMatch(/^unknown: .*Redis denied access/);
  const outages = new CollectorOutages({ memory: rig.runner.memory, runner: rig.runner });
  for (let run = 0; run < 2; run++) outages.note('redis');
  expect(outages.list()).toMatchObject([{ problem: expect.stringContaining('denied access') }]);
  state.reply = `+OK\r\n$${INFO.length}\r\n${INFO}\r\n`;
  expect(await rig.check('answers', 60_000)).toMatch(/^ok/);
  outages.note('redis');
  expect(outages.list()).toEqual([{ name: 'redis', problem: '' }]);
});

test('another program on its port does not make nginx OK', { tags: ['linux'] }, async () => {
  const rig = new PackRig('nginx', nginx);
  await using server = await smallServer((socket) =>
    socket.once('data', () => socket.end('HTTP/1.0 404 Not Found\r\n\r\n')),
  );
  rig.parameters = { 'nginx.url': `http://127.0.0.1:${server.port}/nginx_status` };
  rig.setFiles(hostWith(running('nginx')));
  expect(await rig.check('answers')).toMatch(/^ok: nginx is up/);
  rig.setFiles(hostWith({}));
  expect(await rig.check('answers')).toMatch(/^critical: .*another program responds/);
  rig.setFiles(hostWith(running('nginx')));
  expect(await rig.check('answers')).toMatch(/^ok: nginx is up/);
});

test.for([
  ['nginx', nginx, 'nginx', 404],
  ['nginx', nginx, 'nginx', 403],
  ['nginx', nginx, 'nginx', 200],
  ['apache', apache, 'apache2', 404],
  ['apache', apache, 'httpd', 403],
] as const)(
  '%s that started after the last process scan is not another program (%#)',
  { tags: ['linux'] },
  async ([pack, collector, program, status]) => {
    const rig = new PackRig(pack, collector);
    await using server = await smallServer((socket) =>
      socket.once('data', () => socket.end(`HTTP/1.0 ${status} Status\r\n\r\n`)),
    );
    rig.parameters = { [`${pack}.url`]: `http://127.0.0.1:${server.port}/status` };
    rig.setFiles(hostWith(running(program)));
    expect(await rig.check('answers')).toMatch(/^ok/);
    rig.setFiles(hostWith({}));
    expect(await rig.check('answers')).toMatch(/^critical/);
    rig.setFiles(hostWith(running(program)));
    expect(await rig.check('answers', 1_000)).toMatch(/^ok/);
  },
);
