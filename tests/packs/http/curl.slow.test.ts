// biome-ignore-all lint/suspicious/noTemplateCurlyInString: secret references in targets
import { execFile } from 'node:child_process';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { collectorParameters } from '@/agent/packs/collector-parameters';
import { packDescriptorOf } from '@/agent/reporting/pack-descriptor';
import http from '@/packs/http/collectors/http';
import { shippedPack } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { smallServer } from '../../support/small-server';
import { makeCertificate } from '../../support/test-certificate';

const RAW: Readonly<Record<string, string>> = {
  '/lf': 'HTTP/1.0 200 OK\nA: b\n\nok',
  '/big': `HTTP/1.0 200 OK\r\nA: ${'a'.repeat(20_000)}\r\n\r\nok`,
  '/folded': 'HTTP/1.0 200 OK\r\nA: b\r\n c\r\n\r\nok',
  '/no-reason': 'HTTP/1.1 200\r\n\r\nok',
  '/hints': 'HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n',
  '/truncated': 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok',
  '/truncated-chunks': 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n',
  '/excess': 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokay',
  '/error': 'HTTP/1.1 503 Busy\r\n\r\n',
  '/loop': 'HTTP/1.0 302 Found\r\nLocation: /loop\r\n\r\n',
  '/bad-location': 'HTTP/1.0 302 Found\r\nLocation: nothing://127.0.0.1/\r\n\r\n',
  '/empty': '',
  '/ssh': 'SSH-2.0-test\r\n',
};
const HEADERS = ['host', 'authorization', 'proxy-authorization', 'content-type', 'x-key'];
const requests: unknown[] = [];
const site: RequestListener = async (request, response) => {
  const { method, url = '', headers } = request;
  requests.push([method, url, HEADERS.map((name) => headers[name]), await text(request)]);
  if (url in RAW) request.socket.end(RAW[url] ?? '');
  else if (url === '/away') response.writeHead(302, { location: secureUrl }).end();
  else if (url.startsWith('/away-'))
    response.writeHead(Number(url.slice(6)), { location: secureUrl }).end();
  else if (url === '/reflect')
    response
      .writeHead(302, { location: `${secureUrl}${headers['x-key'] ?? headers.authorization}` })
      .end();
  else if (url.startsWith('/30')) response.writeHead(Number(url.slice(1)), { location: '/' }).end();
  else response.end('{"status":"UP","queues":[{"size":3}]}');
};
const { cert, key } = await makeCertificate({
  name: 'localhost',
  validFromMs: Date.now() - 1_000,
  validToMs: Date.now() + 86_400_000,
});
const secureSite = createTlsServer({ cert, key }, site);
const secure = await smallServer((socket) => secureSite.emit('connection', socket));
const plainSite = createServer(site).on('connect', ({ url, headers }, socket) => {
  requests.push([url, headers.authorization, headers['proxy-authorization']]);
  if (!headers['proxy-authorization']) return void socket.end('HTTP/1.1 407 Denied\r\n\r\n');
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
  const upstream = connect(secure.port, '127.0.0.1').on('error', () => undefined);
  socket.on('close', () => upstream.destroy());
  socket.pipe(upstream).pipe(socket);
});
const plain = await smallServer((socket) => plainSite.emit('connection', socket));
const base = `http://127.0.0.1:${plain.port}`;
const secureUrl: string = `https://localhost:${secure.port}/`;
afterAll(() => Promise.all([plain, secure].map((server) => server[Symbol.asyncDispose]())));

const shipped = shippedPack('http');
function packWith(targets: string[]) {
  const values: Record<string, string | string[]> = {
    targets,
    secrets: 'c=d\r\ne=f\na=b\rpw=hush=1',
  };
  return {
    ...shipped,
    parameters: shipped.parameters.map((each) => ({
      ...each,
      value: values[each.name] ?? each.value,
    })),
  };
}

async function probe(...targets: string[]) {
  return Object(
    await collectWith(collectorParameters(packWith(targets)), http, hostWith({ '/ca.pem': cert })),
  ).data;
}

const PROXY = `proxy=${base} proxy_user=me proxy_password=\${pw}`;
const CURL_PROXY = `-x ${base} -U me:hush=1`;

test.each([
  ...Object.keys(RAW).map((path) => [path, 'follow=3', '-L --max-redirs 3']),
  ...[301, 302, 303, 307, 308].map((code) => [
    `/${code}`,
    'follow=1 body={"a":"é"}',
    '-L -d {"a":"é"}',
  ]),
  ['/302', '', '-s'],
  ['/', 'method=head', '-I'],
  ['/', 'method=DELETE body=${pw}', '-X DELETE -d hush=1'],
  ['/', 'bearer=${pw}', '--oauth2-bearer hush=1'],
  ['/', 'header="X-Key: é${pw}" header=Host:shop', '-H X-Key:éhush=1 -H Host:shop'],
  ['/302', 'follow=1 user=me password=${pw}', '-L -u me:hush=1'],
  ['/away', 'follow=1 verify=no user=me password=${pw}', '-kL -u me:hush=1'],
  ['/a?b', PROXY, CURL_PROXY],
  [secureUrl, '', '-s'],
  [secureUrl, `${PROXY} verify=no bearer=\${pw}`, `${CURL_PROXY} -k --oauth2-bearer hush=1`],
  [secureUrl, PROXY, CURL_PROXY],
  [secureUrl, `proxy=${base} verify=no`, `-k -x ${base}`],
])(
  'sends the same requests and gets the same result as curl: %s %s',
  async (path = '', options = '', flags = '') => {
    const url = new URL(path, base).href;
    requests.length = 0;
    const isUp = await new Promise((resolve) =>
      execFile('curl', ['-q', '-f', '--noproxy', '', '-x', '', ...flags.split(' '), url], (error) =>
        resolve(error === null),
      ),
    );
    const expected = requests.splice(0);
    const data = await probe(`${url} name=t ${options}`);
    expect(data.targets.t.up, data.down.join()).toBe(Number(isUp));
    expect(requests).toEqual(expected);
    expect(JSON.stringify(data)).not.toContain('hush');
  },
);

test.each([
  ['307 body=key=${pw}', 0],
  ['308 body=${pw}', 0],
  ['301 method=PUT body=${pw}', 0],
  ['302 method=PATCH body={"key":"${pw}"}', 0],
  ['302 body=${pw}', 1],
  ['307 body=public bearer=${pw}', 1],
])('no secret follows a redirect to another origin: %s', async (options, up) => {
  requests.length = 0;
  const data = await probe(`${base}/away-${options} name=t follow=1 verify=no`);
  expect(data.targets.t.up).toBe(up);
  expect(JSON.stringify(requests.slice(1))).not.toContain('hush');
});

test.each([
  'bearer=${pw}',
  'user=me password=${pw}',
  'header=X-Key:${pw}',
  'header=X-Key:${a}',
  'header="Authorization: Token ${pw}"',
])('a secret that a redirect reflects is not reported: %s', async (options) => {
  const data = await probe(`${base}/reflect name=t follow=1 ${options}`);
  expect(data.targets.t.problem).toBe(
    `cannot connect to ${new URL(secureUrl).origin}: its certificate is not trusted`,
  );
});

test.each([
  [`contains='"status":"UP"'`, 1],
  ['contains="\\"status\\":\\"UP\\""', 1],
  ['json=status=UP json=$.queues[0].size<4 json=queues', 1],
  ['json=status=UP json=queues.0.size>3', 0],
  ['json=status!=UP', 0],
  ['json=absent!=DOWN', 0],
  ['json=status method=HEAD', 0],
])('%s gives up=%i', async (options, up) => {
  expect((await probe(`${secureUrl} ca=/ca.pem name=t ${options}`)).targets.t.up).toBe(up);
});

test.each([
  base.replace('//', '//me:hush@'),
  base.replace('//', '//me:a/b@hush@'),
  `${base} password=hush`,
  `${base} user=me:hush`,
  `${base} proxy=${base.replace('//', '//me:hush@')}`,
  `${base}/?token=hush follow=x`,
  `${base} header="Authorization: Bearer hush" bearer=\${none}`,
  `${base} name=t`,
])('an invalid target affects only itself and reveals no password: %s', async (line) => {
  const data = await probe(`${base} name=t`, line);
  expect(data).toMatchObject({
    targets: { t: { up: 1 } },
    down: [expect.stringContaining('target 2 (invalid')],
  });
  expect(JSON.stringify([data, packDescriptorOf(packWith([line]))])).not.toContain('hush');
});
