// Covers: agent/monitoring/probes
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test, vi } from 'vitest';
import { probeService } from '@/agent/monitoring/probes/probe-service';
import type { ProbeRequest } from '@/common/base/probe-requests';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';
import { makeTlsFiles } from './support/tls-files';

const FAIL2BAN = '/usr/bin/fail2ban-regex';
const MYSQLD = process.env.OPSBRO_TEST_MYSQLD ?? '/usr/local/mysql/bin/mysqld';
const isRoot = process.getuid?.() === 0;
/** MySQL never blocks 127.0.0.1, so the probes use another address of this machine. */
const OWN = Object.values(networkInterfaces())
  .flat()
  .find((one) => one?.family === 'IPv4' && !one.internal)?.address;

function probe(request: ProbeRequest, port: number, address = '127.0.0.1', timeoutMs?: number) {
  return probeService({ type: 'service', request, address, port }, Date.now, timeoutMs);
}

/** How many lines of the log a fail2ban filter counts as failures. */
function countFailures(log: string, filter: string): number {
  const { stdout } = spawnSync(FAIL2BAN, ['--raw', '-o', 'ip', log, filter], { encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean).length;
}

async function abandonHandshake(port: number): Promise<void> {
  const socket = connect({ host: OWN, port }).on('error', () => undefined);
  await once(socket, 'data');
  socket.end();
  await once(socket, 'close');
}

const DATABASES = [
  {
    name: 'MariaDB',
    server: '/usr/sbin/mariadbd',
    client: '/usr/bin/mariadb',
    install: ['/usr/bin/mariadb-install-db', '--no-defaults', '--skip-test-db', '--user=root'],
    options: [],
  },
  {
    name: 'MySQL',
    server: MYSQLD,
    client: MYSQLD.replace(/d$/, ''),
    install: [MYSQLD, '--no-defaults', '--initialize-insecure'],
    options: ['--mysqlx=0', '--log-error-verbosity=3'],
  },
];

for (const { name, server, client, install, options } of DATABASES) {
  describe.runIf(isRoot && OWN && hasPrograms(server, client, FAIL2BAN))(name, () => {
    async function start() {
      const port = await freePort();
      let socket = '';
      const words = () => ['--no-defaults', '-uroot', '-S', socket, '-N', '-e'];
      const program = await startService({
        user: 'root',
        prepare: (directory, asUser) => {
          socket = join(directory, 'socket');
          writeFileSync(join(directory, 'hosts'), `127.0.0.1 localhost\n${OWN} client\n`);
          const [installer = '', ...rest] = install;
          asUser(installer, ...rest, `--datadir=${directory}/data`);
        },
        // It counts errors only for an address whose name lookup has an answer.
        command: (directory) => [
          'unshare',
          ...['-m', 'sh', '-ec', 'mount --bind "$0" /etc/hosts; exec "$@"', `${directory}/hosts`],
          server,
          '--no-defaults',
          `--datadir=${directory}/data`,
          `--socket=${socket}`,
          `--port=${port}`,
          `--bind-address=${OWN}`,
          '--user=root',
          '--max-connect-errors=3',
          '--innodb-buffer-pool-size=32M',
          ...options,
        ],
        isReady: () => succeeds(client, ...words(), 'SELECT 1'),
      });
      const sql = (text: string) => execFileSync(client, [...words(), text], { encoding: 'utf8' });
      const logIn = (password = 'secret') =>
        spawnSync(
          client,
          ['--no-defaults', `-h${OWN}`, `-P${port}`, '-ushop', `-p${password}`, '-e', 'SELECT 1'],
          { encoding: 'utf8' },
        );
      return { program, port, sql, logIn, log: join(program.directory, 'output.txt') };
    }

    test('probes never get a host blocked or banned, but they notice a block', async () => {
      const { program, port, sql, logIn, log } = await start();
      await using _program = program;
      expect(await probe('mysql', port, OWN)).toMatchObject({
        response: 'error',
        output: expect.stringContaining('error 1130'),
      });

      // The server tests an unknown user with the plugin of an account that depends on their number.
      for (const user of ['shop', 'a', 'b', 'c', 'd', 'e', 'f', 'g']) {
        sql(`CREATE USER '${user}'@'%' IDENTIFIED BY 'secret'`);
        for (let count = 0; count < 10; count++)
          expect(await probe('mysql', port, OWN)).toMatchObject({ response: 'ok' });
      }
      expect(logIn()).toMatchObject({ status: 0 });
      expect(countFailures(log, 'mysqld-auth')).toBe(0);

      // Both guards are active.
      expect(logIn('wrong').stderr).toContain('Access denied');
      await vi.waitFor(() => expect(countFailures(log, 'mysqld-auth')).toBe(1), 10_000);
      for (let count = 0; count < 3; count++) await abandonHandshake(port);
      await vi.waitFor(() => expect(logIn().stderr).toContain('is blocked'), 10_000);
      expect(await probe('mysql', port, OWN)).toMatchObject({
        response: 'error',
        output: expect.stringMatching(/^error 1129 "Host .* is blocked/),
      });
    });

    test('a server that is slow to greet gets no abandoned handshake', async () => {
      const { program, port, sql, logIn } = await start();
      await using _program = program;
      sql("CREATE USER 'shop'@'%' IDENTIFIED BY 'secret'");
      for (let round = 0; round < 4; round++) {
        program.signal('SIGSTOP');
        await delay(100);
        for (let count = 0; count < 4; count++)
          expect(await probe('mysql', port, OWN, 100)).toMatchObject({ response: 'none' });
        program.signal('SIGCONT');
        await vi.waitFor(async () => expect((await probe('mysql', port, OWN)).response).toBe('ok'));
      }
      expect(logIn()).toMatchObject({ status: 0 });
    });

    if (name !== 'MariaDB') return;
    test('an unknown authentication plugin is unsafe', async () => {
      const { program, port, sql } = await start();
      await using _program = program;
      sql("INSTALL SONAME 'auth_ed25519'");
      sql("CREATE USER 'shop'@'%' IDENTIFIED BY 'secret'");
      for (const user of ['root', 'mysql', 'mariadb.sys', 'a', 'b'])
        sql(`CREATE USER '${user}'@'127.0.0.1' IDENTIFIED VIA ed25519 USING PASSWORD('x')`);
      expect(await probe('mysql', port, OWN)).toMatchObject({
        response: 'unsafe',
        output: 'a request for the authentication plugin client_ed25519',
      });
    });
  });
}

describe.runIf(isRoot && hasPrograms('/usr/sbin/sshd', FAIL2BAN))('sshd', () => {
  test('has no safe request: fail2ban counts even a bare connection', async () => {
    const port = await freePort();
    mkdirSync('/run/sshd', { recursive: true });
    await using sshd = await startService({
      user: 'root',
      prepare: (directory, asUser) =>
        asUser('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', `${directory}/key`),
      command: (directory) => [
        '/usr/sbin/sshd',
        ...['-D', '-e', '-f', '/dev/null', '-h', `${directory}/key`],
        ...['-o', `ListenAddress=127.0.0.1:${port}`, '-o', 'PidFile=none'],
      ],
      isReady: async () => (await probe('tcp', port)).response === 'ok',
    });
    const log = join(sshd.directory, 'auth.log');
    await vi.waitFor(() => {
      const lines = readFileSync(join(sshd.directory, 'output.txt'), 'utf8').split(/\r?\n/);
      writeFileSync(log, lines.map((line) => `Jan  1 10:00:00 web sshd[7]: ${line}\n`).join(''));
      expect(countFailures(log, 'sshd[mode=aggressive]')).toBeGreaterThan(0);
    }, 10_000);
    expect(readFileSync('packs/sshd/pack.yaml', 'utf8')).not.toMatch(/^\s*probe:/m);

    // A proxy may forward a web port to it. The server then sends no second request.
    expect(await probe('http', port)).toMatchObject({ response: 'unsafe' });
    expect(await probe('https', port)).toMatchObject({ response: 'unsafe' });
  });
});

function startNginx(servers: string[], connectTo: () => ReturnType<typeof probe>) {
  return startService({
    user: 'www-data',
    prepare: (directory) => {
      const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
        (kind) => `${kind}_temp_path ${directory};`,
      );
      writeFileSync(
        join(directory, 'nginx.conf'),
        `daemon off; pid ${directory}/pid; error_log stderr; events {}
         http { access_log ${directory}/access.log; ${paths.join('')} ${servers.map((server) => `server { ${server} }`).join('')} }`,
      );
    },
    command: (directory) => ['/usr/sbin/nginx', '-e', 'stderr', '-c', `${directory}/nginx.conf`],
    isReady: async () => (await connectTo()).response === 'ok',
  });
}

describe.runIf(hasPrograms('/usr/sbin/nginx'))('nginx', () => {
  test('the class of each response is that of the status that curl sees', async () => {
    const sites = ['return 200', 'return 301 /', 'deny all', 'return 503', 'return 444'];
    const ports: number[] = [];
    while (ports.length < sites.length + 2) ports.push(await freePort());
    const [secure = 0, named = 0] = ports.slice(sites.length);
    using tls = await makeTlsFiles();
    await using nginx = await startNginx(
      [
        ...sites.map((site, at) => `listen 127.0.0.1:${ports[at]}; location / { ${site}; }`),
        `listen 127.0.0.1:${secure} ssl; ssl_certificate ${tls.cert}; ssl_certificate_key ${tls.key}; return 204;`,
        `listen 127.0.0.1:${named} ssl; ssl_reject_handshake on;`,
      ],
      () => probe('tcp', named),
    );
    const results = await Promise.all(sites.map((_, at) => probe('http', ports[at] ?? 0)));
    const classes = results.map(({ response }) => response);
    expect(classes).toEqual(['ok', 'redirect', 'denied', 'error', 'error']);
    for (const [at, { output }] of results.slice(0, -1).entries()) {
      const words = ['-sI', '-o', '/dev/null', '-w', '%{http_code}', `127.0.0.1:${ports[at]}`];
      expect(output).toBe(`HTTP ${execFileSync('curl', ['--noproxy', '*', ...words])}`);
    }
    expect(await probe('https', secure)).toMatchObject({ response: 'ok', output: 'HTTP 204' });
    expect(await probe('https', named)).toMatchObject({ response: 'error' });
    expect(readFileSync(join(nginx.directory, 'access.log'), 'utf8')).toContain(
      '"HEAD / HTTP/1.1" 200 0 "-" "opsbro-service-probe"',
    );

    nginx.signal('SIGSTOP');
    await delay(100);
    expect(await probe('http', ports[0] ?? 0, undefined, 200)).toMatchObject({ response: 'none' });
    await nginx.kill();
    await vi.waitFor(async () =>
      expect(await probe('http', ports[0] ?? 0)).toMatchObject({
        response: 'none',
        output: 'connection refused',
      }),
    );
  });
});

describe.runIf(OWN && hasPrograms('/usr/sbin/nginx'))('a site that denies a node', () => {
  test('logs too few requests for a ban, however many probes the server asks for', async () => {
    const ports = [await freePort(), await freePort()];
    await using nginx = await startNginx(
      ports.map((port) => `listen ${OWN}:${port}; deny all;`),
      () => probe('tcp', ports[0] ?? 0, OWN),
    );
    const results = [];
    for (let round = 0; round < 5; round++)
      results.push(...(await Promise.all(ports.map((port) => probe('http', port, OWN)))));
    expect(results.filter(({ response }) => response === 'denied')).toHaveLength(3);
    expect(results.at(-1)).toMatchObject({ response: 'ok', onlyConnected: true });
    const log = readFileSync(join(nginx.directory, 'output.txt'), 'utf8');
    expect(log.match(/access forbidden by rule/g)).toHaveLength(3);
  });
});

describe.runIf(hasPrograms('/usr/bin/redis-server'))('Redis', () => {
  test('a request for a password is a response, and any other error is not', async () => {
    const port = await freePort();
    const cli = (...words: string[]) => succeeds('redis-cli', '-p', `${port}`, ...words);
    await using _redis = await startService({
      user: 'redis',
      command: () => ['/usr/bin/redis-server', '--port', `${port}`, '--save', ''],
      isReady: () => cli('ping'),
    });
    expect(await probe('redis', port)).toMatchObject({ response: 'ok', output: 'PONG' });
    cli('config', 'set', 'requirepass', 'secret');
    expect(await probe('redis', port)).toMatchObject({ response: 'ok' });
    const client = connect({ port, host: '127.0.0.1' }).on('error', () => undefined);
    await once(client, 'connect');
    cli('-a', 'secret', 'config', 'set', 'maxclients', '1');
    expect(await probe('redis', port)).toMatchObject({ response: 'error' });
    client.destroy();
  });
});

const POSTFIX = '/usr/lib/postfix/sbin/master';

describe.runIf(isRoot && hasPrograms(POSTFIX, FAIL2BAN))('Postfix', () => {
  test('fail2ban counts a bare connection, but no probe', async () => {
    const port = await freePort();
    await using postfix = await startService({
      user: 'root',
      prepare(directory, run) {
        mkdirSync(join(directory, 'queue/pid'), { recursive: true });
        const folders = ['data', 'queue/private', 'queue/public', 'queue/incoming'];
        run('install', '-d', '-o', 'postfix', '-g', 'postdrop', ...folders);
        const settings = [
          'compatibility_level = 3.6',
          `queue_directory = ${directory}/queue`,
          `data_directory = ${directory}/data`,
          `maillog_file = ${directory}/mail.log`,
          `maillog_file_prefixes = ${directory}`,
          'myhostname = mail.invalid',
          'inet_protocols = ipv4',
          'smtpd_peername_lookup = no',
          'local_recipient_maps =',
          'alias_maps =',
        ];
        writeFileSync(join(directory, 'main.cf'), `${settings.join('\n')}\n`);
        writeFileSync(
          join(directory, 'master.cf'),
          `127.0.0.1:${port} inet n - n - - smtpd\npostlog unix-dgram n - n - 1 postlogd\n`,
        );
      },
      command: (directory) => [POSTFIX, '-c', directory],
      isReady: async () => (await probe('smtp', port)).response === 'ok',
    });
    const log = join(postfix.directory, 'mail.log');
    for (let count = 0; count < 20; count++)
      expect(await probe('smtp', port)).toMatchObject({ response: 'ok' });
    await vi.waitFor(() => expect(readFileSync(log, 'utf8').match(/quit=1/g)).toHaveLength(21));
    expect(countFailures(log, 'postfix[mode=aggressive]')).toBe(0);
    await probe('tcp', port);
    await vi.waitFor(() => expect(countFailures(log, 'postfix[mode=aggressive]')).toBe(1), 10_000);
  });
});
