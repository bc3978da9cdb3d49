import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { expect, test } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import tls from '@/packs/tls/collectors/tls';
import {
  certificateStatus,
  fetchServed,
  readCertificate,
} from '@/packs/webserver/certificate-status';
import { packParameters } from '../../../support/pack-parameters';
import { collectWith, hostWith } from '../../../support/recorded-host';
import { smallServer } from '../../../support/small-server';
import { makeCertificate, type TestCertificate } from '../../../support/test-certificate';
import { runMonitor } from './run-monitor';

const nowMs = Date.now();
const issue = (
  name: string,
  days: number,
  issuer?: TestCertificate,
  keys?: TestCertificate['keys'],
) =>
  makeCertificate({
    name,
    issuer,
    keys,
    isAuthority: name !== 'localhost',
    validFromMs: nowMs - 99 * DAY_MS,
    validToMs: nowMs + (days + 0.5) * DAY_MS,
  });

function serve(chain: TestCertificate[], location?: string) {
  const listener: RequestListener = (_, out) =>
    out.writeHead(location ? 302 : 200, location ? { location } : {}).end();
  const options = { key: chain[0]?.key, cert: chain.map(({ cert }) => cert).join('\n') };
  const site = chain.length > 0 ? createServer(options, listener) : createPlainServer(listener);
  return smallServer((socket) => site.emit('connection', socket));
}

const root = await issue('Root', 900);
const oldRoot = await issue('Old root', 5);
const middle = await issue('Middle', 3, root);
const sound = await issue('localhost', 300, root);
const dependent = await issue('localhost', 300, middle);

test.each([
  ['an expiring intermediate', [dependent, middle], 3],
  ['an unordered chain', [dependent, root, middle], 3],
  ['an expiring root', [await issue('localhost', 300, oldRoot)], 5],
  ['an unrelated certificate', [sound, middle], 300],
  [
    'an unneeded expired cross-signature',
    [sound, await issue('Root', -3, oldRoot, root.keys)],
    300,
  ],
  [
    'an unneeded expiring cross-signature',
    [sound, await issue('Root', 2, oldRoot, root.keys)],
    300,
  ],
])('the tls pack finds the expiry with %s', async (_, chain, days) => {
  await using server = await serve(chain);
  const parameters = packParameters('tls', {
    targets: [`localhost:${server.port} ca=/ca.pem name=t`],
  });
  const host = hostWith({ '/ca.pem': `${root.cert}\n${oldRoot.cert}` });
  const { t } = Object(await collectWith(parameters, tls, host)).data.targets;
  expect([t.trusted, Math.floor((Date.parse(t.valid_to) - nowMs) / DAY_MS)]).toEqual([1, days]);
});

test.each([
  [
    [],
    [await issue('localhost', 3, root)],
    /^warning.*certificate of localhost:\d+ expires in 3 days/,
  ],
  [[sound], [dependent, middle], /^warning.*issuer certificate "Middle" of localhost/],
  [[dependent, middle], [sound], /^warning.*"Middle" expires in 3 days/],
  [[sound], [sound], /^ok.*certificate expires in 300 days/],
])('a monitor checks each redirect hop (%#)', async (first, second, result) => {
  await using to = await serve(second);
  await using from = await serve(first, `https://localhost:${to.port}`);
  const target = `${first.length > 0 ? 'https' : 'http'}://localhost:${from.port}`;
  expect(await runMonitor({ type: 'http', target, verify: false })).toMatch(result);
});

test("a local web server's certificate expires with its intermediate", async () => {
  await using server = await serve([dependent, middle]);
  const host = { ...hostWith({ '/site.pem': dependent.cert }), wallMs: () => nowMs };
  const use = { listeners: [{ host: '127.0.0.1', port: server.port }], names: [] };
  const served = await fetchServed(
    { host, signal: new AbortController().signal },
    use,
    'localhost',
  );
  expect(certificateStatus(readCertificate(host, '/site.pem'), served, nowMs)).toMatchObject({
    days_left: 3,
    status: expect.stringContaining('its issuer Middle'),
  });
});
