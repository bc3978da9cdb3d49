import { once } from 'node:events';
import { appendFileSync, renameSync, rmSync } from 'node:fs';
import { createServer } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import certificates from '@/packs/webserver/collectors/webserver_certificates';
import errors from '@/packs/webserver/collectors/webserver_errors';
import { readApacheConfig } from '@/packs/webserver/config/apache';
import { readHaproxyConfig } from '@/packs/webserver/config/haproxy';
import { readNginxConfig } from '@/packs/webserver/config/nginx';
import { statusReader } from '@/packs/webserver/status-reader';
import { hostWith } from '../../support/recorded-host';
import { makeCertificate } from '../../support/test-certificate';
import { PackRig } from '../pack-rig';

/** A host that has only an nginx process and the rig's files. */
function nginxRig(collector, http: (directory: string) => string) {
  const rig = new PackRig('webserver', collector);
  const [real, fake] = [{ ...rig.host }, hostWith({ '/proc/7/comm': 'nginx' })];
  for (const read of ['exists', 'list', 'tryText'])
    rig.host[read] = (path) => (path.startsWith(rig.directory) ? real : fake)[read](path);
  rig.write('sites/shop', http(rig.directory));
  rig.parameters = {
    'webserver.nginx_config': [rig.write('nginx.conf', 'http { include sites/*; }')],
  };
  return rig;
}

describe('configuration', () => {
  test('nginx: includes, inheritance, comments and values that are not files', async () => {
    const host = hostWith({
      '/etc/nginx/nginx.conf': `http { ssl_certificate all.pem; # }
        log_format json escape=json '{"a":"$uri",' '"s":$status}'; include sites/*; include none/*.conf; }`,
      '/etc/nginx/tls.conf': 'ssl_certificate "/ssl/a b.pem"; ssl_certificate /ssl/$host.pem;',
      '/etc/nginx/sites/a': `server { listen [::]:443 ssl; server_name a.test; include tls.conf;
        location ~ "^/a{2};" { access_log /log/a json; access_log /log/bad json if=$bad; access_log off; } }`,
      '/etc/nginx/sites/b': 'server{listen b.test:443 ssl;access_log syslog:server=x;} server { }',
      '/etc/nginx/sites/.b.swp': 'server { ssl_certificate hidden.pem; }',
    });
    expect(await readNginxConfig(host, '/etc/nginx/nginx.conf')).toMatchObject({
      certificates: [
        { path: '/ssl/a b.pem', listeners: [{ host: '::1', port: 443 }], names: ['a.test'] },
        { path: '/etc/nginx/all.pem', listeners: [] },
      ],
      logs: [
        { path: '/log/a', format: '{"a":"$uri","s":$status}' },
        { path: '/var/log/nginx/access.log' },
      ],
    });
    await expect(readNginxConfig(hostWith({ '/a': 'include a;' }), '/a')).rejects.toThrow(
      '/a includes itself',
    );
  });

  test('Apache: variables, conditions and named formats', async () => {
    const host = hostWith({
      '/a/envvars': 'export LOGS=/log$SUFFIX\n',
      '/a/main':
        'LoadModule ssl_module x\nLogFormat "%v:%p %h %t \\"%r\\" %>s %O" vhost\nIncludeOptional sites/*.conf',
      '/a/sites/a.conf': `<IfModule mod_ssl.c>\n<VirtualHost _default_:443>\nServerName a.test:443
        sslcertificatefile \\\n a.pem\nCustomLog \${LOGS}/a vhost\nCustomLog "|rotatelogs" vhost\n</VirtualHost>\n</IfModule>
        <IfModule !ssl_module>\nSSLCertificateFile no.pem\n</IfModule>\n<IfDefine X>\nSSLCertificateFile no.pem\n</IfDefine>`,
    });
    const config = await readApacheConfig(host, '/a/main');
    expect(config).toMatchObject({
      certificates: [
        { path: '/a/a.pem', names: ['a.test'], listeners: [{ host: '127.0.0.1', port: 443 }] },
      ],
      logs: [{ path: '/log/a' }],
    });
    expect(
      statusReader(config.logs[0].format)(
        'a:443 ::1 [1/Jan/2026:00:00:00 +0000] "GET /\\" 200 " 503 1',
      ),
    ).toBe(503);
  });

  test('HAProxy: files, directories and lists', async () => {
    const rig = new PackRig('webserver', certificates);
    const paths = ['all/a.pem', 'b.pem', 'all/a.pem.key'].map((name) => rig.write(name, ''));
    rig.write('list', '# old.pem\nb.pem b.test\n');
    const config = await readHaproxyConfig(
      rig.host,
      rig.write('main', 'bind :443 ssl crt all crt-list list # crt c'),
    );
    expect(config.certificates.map(({ path }) => path)).toEqual(paths.slice(0, 2));
  });

  test.each([
    ['crt-store web\ncrt-base /c\nload crt a.pem alias a', 'crt "@web/a"', '/c/a.pem'],
    ['crt-store web\nload crt a.pem', 'crt @web/a.pem', '/ssl/a.pem'],
    ['crt-store\nload crt /c/a.pem alias a', 'crt @/a', '/c/a.pem'],
    ['crt-store\ncrt-base /c\nload crt a.pem', 'crt a.pem', '/c/a.pem'],
    ['crt-store web\ncrt-base /c', 'default-crt b.pem', '/ssl/b.pem'],
    ['', '\nssl-f-use crt /c/a.pem', '/c/a.pem'],
    ['setenv DIR /c', 'crt "$DIR/a.pem"', '/c/a.pem'],
    ['', 'crt @other/a', '@other/a'],
  ])('HAProxy 3: %j and %j', async (store, use, path) => {
    const host = hostWith({
      '/main': `global\ncrt-base /ssl\n${store}\nfrontend www\nbind :443 ssl ${use}`,
    });
    expect((await readHaproxyConfig(host, '/main')).certificates).toMatchObject([
      { path, listeners: [{ port: 443 }] },
    ]);
  });

  test.each([
    ['$status $request', '502 GET / HTTP/1.1'],
    ['$time_local $request $status', '1/Jan/2026:00:00:00 +0000 GET /200 HTTP/1.1 502'],
    ['$http_x_forwarded_for $bytes_sent $status', '10.0.0.1, 10.0.0.2 200 502'],
    ['{"u":"$uri","s":"$status"}', '{"u":"/\\\\","s":"502"}'],
    ['$upstream_status\t$host$uri\t$status', '200\ta/b\t502'],
  ])('the status is found in the format %s', (format, line) => {
    expect(statusReader(format)(line)).toBe(502);
  });
});

describe('certificates', () => {
  const issue = (rig: PackRig, lifetime: number, left: number, issuer?) => {
    const validToMs = rig.clock.wallMs() + left * DAY_MS;
    return makeCertificate({
      name: 'shop.test',
      validFromMs: validToMs - lifetime * DAY_MS,
      validToMs,
      issuer,
    });
  };

  test.each([
    [90, 30, true, /^ok/],
    [90, 10, true, /^warning: nginx certificate Shop.pem \(shop.test\) expires in 10 days$/],
    [90, -1, true, /^critical: .* expired 1 day ago/],
    [90, 0, true, /^critical: .* expired less than an hour ago/],
    [6, 2, true, /^ok/],
    [6, 1, true, /^warning/],
    [1, 0.5, true, /^ok/],
    [2, 2, false, /^critical: .* expires in 2 days/],
  ])(
    'lifetime %d days, %d left, from an authority %s: %s',
    async (lifetime, left, hasIssuer, verdict) => {
      const rig = nginxRig(certificates, () => 'server { ssl_certificate Shop.pem; }');
      const authority = await makeCertificate({ name: 'ca', validFromMs: 0, validToMs: DAY_MS });
      const { cert, key } = await issue(rig, lifetime, left, hasIssuer ? authority : undefined);
      rig.write('Shop.pem', key + cert);
      expect(await rig.check('certificates')).toMatch(verdict);
    },
  );

  test('a renewal counts only once it is served', async () => {
    const server = createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const rig = nginxRig(
      certificates,
      () => `server { listen ${server.address().port} ssl; ssl_certificate a.pem; }`,
    );
    const [old, renewed] = [await issue(rig, 90, 2), await issue(rig, 90, 89)];
    const path = rig.write('a.pem', renewed.cert);
    server.setSecureContext(old);
    expect(await rig.check('certificates')).toMatch(/^critical: .*2 days: .*needs a reload/);
    rig.restart();
    server.setSecureContext({});
    expect(await rig.check('certificates')).toMatch(/^critical/);
    server.setSecureContext(renewed);
    expect(await rig.check('certificates')).toMatch(/^ok: .*89 days$/);
    rmSync(path);
    expect(await rig.check('certificates')).toMatch(/^unknown: .*a.pem is missing/);
  });
});

describe('5xx responses', () => {
  const lines = (status: number, count = 1, path = '/') =>
    `::1 - - [1/Jan/2026:00:00:00 +0000] "GET ${path} HTTP/1.1" ${status} 500 "-" "curl"\n`.repeat(
      count,
    );

  async function site() {
    const rig = nginxRig(errors, (directory) => `access_log ${directory}/Shop.log;`);
    const path = rig.write('Shop.log', lines(500, 50));
    const checkAfter = (text: string, delayMs?: number) => {
      appendFileSync(path, text);
      return rig.check('errors', delayMs);
    };
    expect(await checkAfter('')).toBe('not for this machine');
    return { rig, path, checkAfter };
  }

  test.each([
    ['one stray error', [lines(500)], /^ok/],
    ['a few errors in heavy traffic', [lines(200, 500) + lines(500, 6)], /^ok/],
    ['a backend restart', [lines(502, 40) + lines(200, 5), lines(200, 10)], /^ok/],
    ['a restart in a burst of requests', [lines(502, 40) + lines(200, 40), ''], /^ok/],
    ['low traffic', new Array(5).fill(lines(502)), /^critical/],
    [
      'low traffic after heavy traffic',
      [lines(200, 2_000), ...new Array(10).fill(lines(502))],
      /^warning/,
    ],
    ['one of five backends', new Array(8).fill(lines(502) + lines(200, 4)), /^warning/],
    ['another format', ['text\n'.repeat(20)], /^unknown: Shop.log does not match/],
  ])('%s', async (_, batches, expected) => {
    const { checkAfter } = await site();
    let verdict = '';
    for (const batch of batches) verdict = await checkAfter(batch, 60_000);
    expect(verdict).toMatch(expected);
  });

  const [api, logo] = ['/api/cart', '/logo.png'];
  const healthy = lines(200, 30, api) + lines(200, 30, logo);
  const STALLED = 'critical: nginx gets no response from its backend: clients abandon all requests';

  test.each([
    ['all requests', healthy, lines(499, 5, api), `${STALLED} in Shop.log`],
    ['requests from the first moment', '', lines(499, 5, api), `${STALLED} in Shop.log`],
    [
      'one route',
      healthy,
      lines(499, 5, api) + lines(200, 50, logo),
      `${STALLED} for /api in Shop.log`,
    ],
    [
      'requests with IDs',
      lines(200, 30, '/a1B2'),
      lines(499, 5, '/c3D4') + lines(200),
      `${STALLED} for /* in Shop.log`,
    ],
    ['a few requests', healthy, lines(499, 2, api), `${STALLED} in Shop.log`],
  ])(
    'a backend that leaves %s unanswered is frozen until it answers',
    async (_, before, frozen, problem) => {
      const { rig, checkAfter } = await site();
      await checkAfter(before);
      for (let run = 0; run < 7; run++) await checkAfter(frozen);
      rig.restart();
      expect(await checkAfter('')).toBe(problem);
      expect(await checkAfter(lines(404, 1, '/robots.txt'))).toMatch(/^critical/);
      expect(await checkAfter(frozen.replaceAll(' 499 ', ' 200 '))).toMatch(/^ok/);
    },
  );

  test.each([
    ['every other request', () => (lines(499, 1, api) + lines(200, 1, api)).repeat(20)],
    ['most requests', () => lines(499, 12, api) + lines(200, 1, api)],
    ['a burst of requests', (run) => lines(run === 3 ? 499 : 200, 200, api)],
    ['every beacon', () => lines(499, 9, '/beacon') + lines(200)],
    ['every beacon at night', (run) => lines(499, 9, '/beacon') + lines(200, Number(run < 3))],
  ])('users who cancel %s cause no alert', async (_, batch) => {
    const { checkAfter } = await site();
    await checkAfter(healthy);
    for (let run = 0; run < 12; run++) expect(await checkAfter(batch(run))).toMatch(/^ok/);
  });

  test('only successful requests of clients end a problem', async () => {
    const { rig, path, checkAfter } = await site();
    const problem = 'critical: nginx returned 5xx for 20 of the last 20 requests in Shop.log';
    expect(await checkAfter(lines(502, 20))).toBe(problem);
    rig.restart();
    renameSync(path, `${path}.1`);
    expect(await checkAfter('', DAY_MS)).toBe(problem);
    expect(await checkAfter(lines(404, 200, '/nginx_status') + lines(499, 200))).toBe(problem);
    expect(await checkAfter(lines(200, 10))).toMatch(/^ok/);
  });
});
