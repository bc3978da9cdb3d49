// Covers: packs/postfix
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packOnMachine } from './support/pack-on-machine';
import { hasPrograms, startService } from './support/service-program';

const MASTER = '/usr/lib/postfix/sbin/master';
const POLL = { timeout: 120_000, interval: 300 };

/** No SMTP server or client, so mail can only be deferred. */
const SERVICES = `pickup unix n - n 1 1 pickup
cleanup unix n - n - 0 cleanup
qmgr unix n - n 1 1 qmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
retry unix - - n - - error
showq unix n - n - - showq
`;

const settings = (directory: string) => `compatibility_level = 3.6
queue_directory = ${directory}/queue
data_directory = ${directory}/data
myhostname = mail.invalid
inet_interfaces = loopback-only
inet_protocols = ipv4
default_transport = retry
`;

test.runIf(process.getuid?.() === 0 && hasPrograms(MASTER))(
  'a backlog, a frozen Postfix and a crash are reported',
  async () => {
    let queue = '';
    await using server = await startService({
      user: 'root',
      prepare(directory, run) {
        queue = join(directory, 'queue');
        mkdirSync(join(queue, 'pid'), { recursive: true });
        writeFileSync(join(directory, 'main.cf'), settings(directory));
        writeFileSync(join(directory, 'master.cf'), SERVICES);
        const folders =
          'active bounce corrupt defer deferred flush hold incoming maildrop private public saved trace'.split(
            ' ',
          );
        run(
          'install',
          '-d',
          '-o',
          'postfix',
          '-g',
          'postdrop',
          'data',
          ...folders.map((name) => `queue/${name}`),
        );
      },
      command: (directory) => [MASTER, '-c', directory],
      isReady: () => existsSync(join(queue, 'public/showq')),
    });
    const postfix = (program: string, ...words: string[]) =>
      execFileSync(`/usr/sbin/${program}`, words, {
        env: { MAIL_CONFIG: server.directory },
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
      });
    const send = () => postfix('sendmail', 'nobody@example.invalid');
    using pack = await packOnMachine('postfix', {
      queue_directory: queue,
      queue_warning: 2,
      queue_critical: 3,
    });
    const check = (name: string) => pack.run().then(() => pack.verdicts.check(name));
    for (const name of ['running', 'queue', 'stalled']) expect(await check(name)).toMatch(/^ok/);
    expect(await pack.verdicts.groups()).toEqual(['postfix']);

    send();
    send();
    await expect
      .poll(() => check('queue'), POLL)
      .toMatch(/^warning: Postfix has 2 messages queued, 2 deferred/);
    expect(postfix('postqueue', '-j').match(/"deferred"/g)).toHaveLength(2);

    server.signal('SIGSTOP');
    await expect.poll(() => check('running'), POLL).toMatch(/^critical/);
    await server.kill();
    expect(await check('running')).toMatch(/^critical/);

    const slow = spawn('/usr/sbin/sendmail', ['nobody@example.invalid'], {
      env: { MAIL_CONFIG: server.directory },
    });
    slow.stdin.write('a job has started\n');
    const dropped = () =>
      readdirSync(join(queue, 'maildrop')).filter((name) => !name.includes('.'));
    await expect.poll(dropped, POLL).toHaveLength(1);
    utimesSync(join(queue, 'maildrop', dropped()[0]), 1, 1);
    expect(await check('stalled')).toMatch(/^ok/);
    slow.stdin.end();
    await once(slow, 'exit');
    expect(await check('queue')).toMatch(/^critical: Postfix has 3 messages queued, 2 deferred/);
    for (const name of readdirSync(join(queue, 'maildrop')))
      utimesSync(join(queue, 'maildrop', name), 1, 1);
    expect(await check('stalled')).toMatch(/^critical: a new message has waited/);
  },
);
