import { beforeEach, expect, test } from 'vitest';
import { CollectorMemory } from '@/agent/collectors/collector-memory';
import { withFoundPort } from '@/agent/collectors/service/found-port';
import { rememberService } from '@/agent/collectors/service/service-memory';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { hostWith } from '../../support/recorded-host';

const MAIN = 'postgresql@17-main.service';
const SECOND = 'postgresql@17-second.service';

let memory: CollectorMemory;
beforeEach(() => {
  memory = new CollectorMemory();
});

/** @param servers the control group of each listening port */
async function portWith(
  servers: Record<number, string>,
  parameters = packParameters('postgresql'),
) {
  const files = { '/proc/net/tcp': 'sl local rem st\n' };
  const links = {};
  for (const [port, group] of Object.entries(servers)) {
    const socket = `00000000:${Number(port).toString(16).toUpperCase()}`;
    files['/proc/net/tcp'] +=
      ` 0: ${socket} 00000000:0000 0A 00000000:00000000 00:00000000 00000000 100 0 ${port} 1\n`;
    files[`/proc/${port}/comm`] = 'postgres\n';
    files[`/proc/${port}/cgroup`] = `0::/system.slice/${group}\n`;
    files[`/proc/${port}/fd/5`] = '';
    links[`/proc/${port}/fd/5`] = `socket:[${port}]`;
  }
  const host = hostWith(files, { links });
  return (await withFoundPort({ host, memory, parameters })).whole('port');
}

const remember = (state: string): void =>
  rememberService(memory, {
    pack: 'postgresql',
    units: [],
    state,
    wasInstalled: true,
    hadMetrics: true,
  });

test.each([
  ['starts on another port', [{ 5433: MAIN }], 5433],
  ['is moved', [{ 5432: MAIN }, {}, { 5433: MAIN }], 5433],
  ['is moved back', [{ 5433: MAIN }, { 5432: MAIN }], 5432],
  ['is moved, and then stops', [{ 5432: MAIN }, { 5433: MAIN }, {}], 5433],
  ['runs under OpenRC', [{ 5433: 'openrc.postgresql' }], 5433],
  ['stops beside a second one', [{ 5432: MAIN, 5433: SECOND }, { 5433: SECOND }], 5432],
  ['stops before a second one starts', [{ 5434: MAIN }, {}, { 5433: SECOND }], 5434],
  ['is started by hand or by a job', [{ 5433: 'session-4.scope' }, { 5434: 'ci.service' }], 5432],
])('the port of a server that %s', async (_, states, expected) => {
  let port = 0;
  for (const servers of states) port = await portWith(servers);
  expect(port).toBe(expected);
});

test('an upgrade does not replace a failed server by another, until it is forgotten', async () => {
  remember('seen');
  expect(await portWith({ 5433: SECOND })).toBe(5432);
  remember('forgotten');
  expect(await portWith({ 5433: SECOND })).toBe(5433);
});

test('a configured port or a remote host is kept', async () => {
  const pack = shippedPack('postgresql');
  const parameters = pack.parameters.map((each) => ({ ...each, level: 'global' }));
  expect(await portWith({ 5433: MAIN }, collectorParameters({ ...pack, parameters }))).toBe(5432);
  expect(await portWith({ 5433: MAIN }, packParameters('postgresql', { host: 'db' }))).toBe(5432);
});
