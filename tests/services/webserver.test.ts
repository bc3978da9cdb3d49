// Covers: packs/webserver
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DAY_MS } from '@/common/base/duration';
import { SERVICE_PROBE_AGENT } from '@/common/monitoring/service-probe';
import certificates from '@/packs/webserver/collectors/webserver_certificates';
import errors from '@/packs/webserver/collectors/webserver_errors';
import { PackRig } from '../packs/pack-rig';
import { makeCertificate } from '../support/test-certificate';
import { freePort, hasPrograms, startService } from './support/service-program';

/** Each responds with 503 for /bad and for HEAD. */
const SERVERS = {
  nginx: {
    command: ['/usr/sbin/nginx', '-c'],
    config: (directory, port, tlsPort) => `
      daemon off; pid ${directory}/pid; error_log ${directory}/error.log; events {}
      http {
        ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${directory}/${name};`).join(' ')}
        log_format json escape=json '{"request":"$request","status":$status}';
        access_log ${directory}/access.log json;
        server {
          listen 127.0.0.1:${port}; listen 127.0.0.1:${tlsPort} ssl;
          ssl_certificate site.pem; ssl_certificate_key site.pem;
          if ($request_method = HEAD) { return 503; }
          location /bad { return 503; }
        }
      }`,
  },
  apache: {
    command: ['/usr/sbin/apache2', '-DFOREGROUND', '-f'],
    config: (directory, port, tlsPort) => `
      ServerName shop.test
      ServerRoot ${directory}
      DefaultRuntimeDir ${directory}
      PidFile pid
      ErrorLog error.log
      ${['mpm_event', 'authz_core', 'alias', 'ssl'].map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`).join('\n')}
      Listen 127.0.0.1:${port}
      Listen 127.0.0.1:${tlsPort}
      CustomLog access.log "%v:%p %h %t \\"%r\\" %>s %b"
      Redirect 503 /bad
      <If "%{REQUEST_METHOD} == 'HEAD'">
        Redirect 503
      </If>
      <VirtualHost *:${tlsPort}>
        SSLEngine on
        SSLCertificateFile site.pem
      </VirtualHost>`,
  },
  haproxy: {
    command: ['/usr/sbin/haproxy', '-db', '-f'],
    config: (directory, port, tlsPort) => `
      global
        stats socket ${directory}/admin.sock level user
        maxconn 100
      frontend shop
        mode http
        timeout client 5s
        bind 127.0.0.1:${port}
        bind 127.0.0.1:${tlsPort} ssl crt ${directory}/site.pem
        http-request return status 200 unless { path /bad } || { method HEAD }
`,
  },
};

test.each(Object.keys(SERVERS).filter((name) => hasPrograms(SERVERS[name].command[0])))(
  '%s: 5xx responses and a renewal without a reload are found from its configuration',
  async (name) => {
    const [ofErrors, ofCertificates] = [errors, certificates].map(
      (each) => new PackRig('webserver', each),
    );
    const pem = async (days: number) => {
      const { cert, key } = await makeCertificate({
        name: 'shop.test',
        validFromMs: 0,
        validToMs: ofErrors.clock.wallMs() + days * DAY_MS,
      });
      return `${cert}\n${key}`;
    };
    const [port, tlsPort, expiring] = [await freePort(), await freePort(), await pem(2)];
    const request = async (path: string, count: number) => {
      for (let at = 0; at < count; at++)
        await (await fetch(`http://127.0.0.1:${port}${path}`)).text();
      return true;
    };
    const headers = { 'User-Agent': SERVICE_PROBE_AGENT };
    const probe = async () =>
      expect((await fetch(`http://127.0.0.1:${port}/`, { method: 'HEAD', headers })).status).toBe(
        503,
      );
    await using server = await startService({
      user: 'www-data',
      prepare(directory) {
        writeFileSync(`${directory}/site.pem`, expiring);
        writeFileSync(`${directory}/main.conf`, SERVERS[name].config(directory, port, tlsPort));
      },
      command: (directory) => [...SERVERS[name].command, `${directory}/main.conf`],
      isReady: () => request('/', 1).catch(() => false),
    });
    ofErrors.parameters = {
      ...Object.fromEntries(Object.keys(SERVERS).map((each) => [`webserver.${each}_config`, []])),
      [`webserver.${name}_config`]: [`${server.directory}/main.conf`],
      'haproxy.socket': `${server.directory}/admin.sock`,
    };
    ofCertificates.parameters = ofErrors.parameters;

    await ofErrors.check('errors');
    await request('/bad', 10);
    await expect.poll(() => ofErrors.check('errors')).toMatch(/^critical: .* 5xx for 10 of/);
    await request('/', 30);
    expect(await ofErrors.check('errors')).toMatch(/^ok/);

    for (let round = 0; round < 10; round++) {
      for (let node = 0; node < 3; node++) await probe();
      await ofErrors.check('errors', 30_000);
    }
    expect(await ofErrors.check('errors')).toMatch(/^ok: .* 5xx for 0 of/);

    writeFileSync(`${server.directory}/site.pem`, await pem(90));
    expect(await ofCertificates.check('certificates')).toMatch(
      /^critical: .*2 days: .*needs a reload/,
    );
  },
);
