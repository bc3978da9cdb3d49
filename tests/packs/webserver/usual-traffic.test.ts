import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { caddyEntry } from '@/packs/webserver/caddy-log';
import errors from '@/packs/webserver/collectors/webserver_errors';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from '../linux/watched-host';

const lines = (status: number, count: number, request = 'GET /', agent = 'curl') =>
  `::1 - - [1/Jan/2026:00:00:00 +0000] "${request} HTTP/1.1" ${status} 5 "-" "${agent}"\n`.repeat(
    count,
  );
const probes = (status: number, agent = 'opsbro-service-probe') =>
  lines(status, 3, 'HEAD /', agent);
const USUAL = lines(200, 120) + probes(200);

async function learnedSite(format = '') {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-traffic-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [blue, green] = ['blue', 'green'].map((name) => join(directory, `${name}.log`));
  for (const log of [blue, green]) writeFileSync(log, '');
  const sites = [blue, green].map((log) => `server { access_log ${log} ${format}; }`);
  const host = hostWith({
    '/proc/7/comm': 'nginx',
    '/etc/nginx/nginx.conf': `http { log_format short '$a - - [$time_local] "$request" $status $b'; ${sites.join(' ')} }`,
  });
  const { agent, see, restart } = watchedHost('webserver', [errors]);
  /** @param text the lines of each half minute */
  async function pass(minutes: number, text: string, log = blue): Promise<string[]> {
    const changes: string[] = [];
    for (let at = 0; at < 2 * minutes; at++) {
      appendFileSync(log, text);
      changes.push(...(await see(host, 1)));
    }
    return changes.map((change) => change.replaceAll(`${directory}/`, ''));
  }
  expect(await pass(29, USUAL)).toEqual([]);
  expect(agent.states('traffic')).toEqual({ nginx: 'ok' });
  return { pass, restart, blue, green };
}

test.each([403, 301, 404])(
  'status %i for every request alerts until successes return',
  async (status) => {
    const { pass } = await learnedSite();
    expect(await pass(13, lines(status, 120))).toEqual([
      expect.stringContaining(
        'success-ratio warning: nginx returns errors or redirects instead of successful responses: 0 % (usually 100 %); see blue.log',
      ),
    ]);
    expect(await pass(6, '')).toEqual([]);
    expect(await pass(8, USUAL)).toEqual([expect.stringContaining('success-ratio ok')]);
  },
);

test.each([
  ['', probes(503)],
  ['short', probes(503, '')],
])(
  'lost traffic alerts, and probes are neither traffic nor errors: format %j',
  async (format, text) => {
    const { pass, restart } = await learnedSite(format);
    expect(await pass(14, text)).toEqual([
      expect.stringContaining(
        'traffic warning: nginx receives far fewer requests: 0 a minute (usually 240 a minute)',
      ),
    ]);
    restart({ keepsMemory: true });
    expect(await pass(30, text)).toEqual([]);
    expect(await pass(8, USUAL)).toEqual([expect.stringContaining('traffic ok')]);
  },
);

test('a scanner, a rotation, a pause and a switch to another site are quiet', async () => {
  const { pass, restart, blue, green } = await learnedSite();
  expect(await pass(15, lines(404, 1_000) + USUAL)).toEqual([]);
  renameSync(blue, `${blue}.1`);
  expect(await pass(15, USUAL)).toEqual([]);
  expect(await pass(5, '')).toEqual([]);
  restart({ keepsMemory: true });
  expect(await pass(15, USUAL)).toEqual([]);
  expect(await pass(20, USUAL, green)).toEqual([]);
});

test('a probe in the log of Caddy is no request', () => {
  const entry = (agent: string) =>
    caddyEntry(
      JSON.stringify({
        logger: 'http.log.access',
        status: 502,
        request: { uri: '/', headers: { 'User-Agent': [agent] } },
      }),
    );
  expect([entry('opsbro-service-probe').status, entry('curl').status]).toEqual([undefined, 502]);
});
