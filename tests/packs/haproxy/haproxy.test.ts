import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { flatten } from '@/agent/collectors/flatten';
import haproxy from '@/packs/haproxy/collectors/haproxy';
import { parseShowInfo } from '@/packs/haproxy/show-info';
import { parseShowStat } from '@/packs/haproxy/show-stat';
import { packParameters } from '../../support/pack-parameters';
import { recordedAnswer, replay } from '../../support/recorded-answer';
import { collectWith, hostWith } from '../../support/recorded-host';
import { judgeShipped } from '../shipped-check';

const ANSWER = recordedAnswer('haproxy-2.6-stats.txt');
const folder = mkdtempSync(join(tmpdir(), 'opsbro-haproxy-'));
const socket = join(folder, 'admin.sock');
const parameters = packParameters('haproxy', { socket });
/** The recorded host has the same socket path as the real one. */
const RUNNING = { '/proc/7/comm': 'haproxy\n', [socket]: '' };

afterAll(() => rmSync(folder, { recursive: true }));

describe('show stat', () => {
  const HEADING = '# pxname,svname,scur,status,last_chk,type,';

  test('is read by the names of its columns, whatever their order', () => {
    const lines = parseShowStat(`${HEADING}\nshop,web-1,3,UP,,2,\nshop,BACKEND,,UP,,1,\n`);
    expect(lines?.map(({ kind, proxy, server }) => [kind, proxy, server])).toEqual([
      ['server', 'shop', 'web-1'],
      ['backend', 'shop', 'BACKEND'],
    ]);
    expect(lines?.map(({ number }) => number('scur'))).toEqual([3, undefined]);
    expect(lines?.[0]?.number('no such column')).toBeUndefined();
  });

  test('allows commas and quotes in check output', () => {
    const lines = parseShowStat(`${HEADING}\nshop,web-1,3,DOWN,"said ""no"", twice",2,\n`);
    expect(lines).toMatchObject([{ kind: 'server', status: 'DOWN' }]);
  });

  test('skips truncated lines and other line types', () => {
    expect(parseShowStat(`${HEADING}\nshop,web\n,,,,,\nshop,sock-1,0,OPEN,,3,\n`)).toEqual([]);
  });

  test.each(['', 'Unknown command\n', 'pxname,svname\n'])('rejects %j', (text) => {
    expect(parseShowStat(text)).toBeUndefined();
  });

  test('show info rejects arbitrary text with colons', () => {
    expect(parseShowInfo('Name: x\n')).toBeUndefined();
    expect(parseShowInfo('Version: 2.6\nUptime_sec: 4\n')?.number('Uptime_sec')).toBe(4);
  });
});

describe('haproxy', () => {
  test('reports the process, proxies and servers of a real instance', async () => {
    await using _ = await replay(ANSWER, socket);
    const first = hostWith(RUNNING);
    const outcome = await collectWith(parameters, haproxy, first, first.later(10_000));
    expect(outcome).toMatchObject({
      kind: 'data',
      data: {
        ...{ available: 1, version: '2.6.12-1+deb12u4', connections: 0, connections_max: 200 },
        ...{ backends_down: ['dead'], servers_down: ['shop/web-2', 'dead/only'], left_out: [] },
        frontends: { 'shop-in': { sessions: 0, requests_per_second: 0 } },
        backends: { shop: { up: 1, servers_up: 1 }, dead: { up: 0, servers_up: 0 } },
        servers: { 'shop/web-1': { up: 1 }, 'shop/web-2': { up: 0 } },
      },
    });
    if (outcome.kind === 'data') flatten('haproxy', haproxy.shape, outcome.data);
  });

  test('limits thousands of servers and reports the truncation', async () => {
    const [head = '', ...lines] = ANSWER.split('\n');
    const server = lines.find((line) => line.startsWith('shop,web-1')) ?? '';
    const many = Array.from({ length: 3_000 }, (_, n) => server.replace('web-1', `web-${n}`));
    await using _ = await replay([head, ...lines.slice(0, -2), ...many].join('\n'), socket);
    const outcome = await collectWith(parameters, haproxy, hostWith(RUNNING));
    if (outcome.kind !== 'data') throw new Error(outcome.reason);
    const { samples } = flatten('haproxy', haproxy.shape, outcome.data);
    expect(samples.length).toBeLessThan(1_000);
    expect(outcome.data).toMatchObject({ left_out: ['servers: more than 150'] });
  });

  test('gives configuration advice without a stats socket', async () => {
    const host = hostWith({ '/proc/7/comm': 'haproxy\n' });
    expect(await collectWith(parameters, haproxy, host)).toMatchObject({
      kind: 'missing-configuration',
      fix: expect.stringContaining(`stats socket ${socket} mode 660 level user`),
    });
  });

  test('is not eligible if absent', async () => {
    const outcome = await collectWith(parameters, haproxy, hostWith({}));
    expect(outcome).toMatchObject({ kind: 'not-eligible' });
  });

  test('is not counted as responding after an invalid response', async () => {
    await using _ = await replay('Permission denied\n', socket);
    expect(await collectWith(parameters, haproxy, hostWith(RUNNING))).toMatchObject({
      data: { available: 0, problem: `${socket} did not return an HAProxy response` },
    });
  });
});

describe('the checks of haproxy', () => {
  const at = (data: object) => ({
    data: { haproxy: { available: 1, findings: [], ...data } },
  });

  test('are OK on a healthy proxy', async () => {
    const data = at({ connections: 12, connections_used_percent: 0.6 });
    for (const id of ['answers', 'servers', 'connections']) {
      expect(await judgeShipped(`haproxy.${id}`, data), id).toMatchObject({ state: 'ok' });
    }
  });

  test.each([
    ['UP', 'warning', 'HAProxy: server shop/web-2 is down'],
    [
      'DOWN',
      'critical',
      'HAProxy: no server available for backend shop; HAProxy: server shop/web-2 is down',
    ],
  ])('name a down server in a backend that is %s', async (backend, state, output) => {
    const stat = `# pxname,svname,status,type,\nshop,web-1,MAINT,2,\nshop,web-2,DOWN,2,\nshop,BACKEND,${backend},1,\n`;
    await using _server = await replay(ANSWER.split('# pxname')[0] + stat, socket);
    const { data } = await collectWith(parameters, haproxy, hostWith(RUNNING));
    expect(await judgeShipped('haproxy.servers', at(data))).toEqual({ state, output });
  });

  test.each([
    [79, 'ok'],
    [80, 'warning'],
    [95, 'critical'],
  ])('%i %% of the connections are %s', async (used, state) => {
    const data = at({ connections_used_percent: used });
    expect(await judgeShipped('haproxy.connections', data)).toMatchObject({ state });
  });
});
