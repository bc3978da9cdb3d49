// Covers: examples/website, agent/compliance
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { runServerCommand } from '../support/console-rig';
import { canRunHosts } from './support/can-run-hosts';
import { Website } from './support/website';

const BOTH = 'web-1,web-2';

describe.skipIf(!canRunHosts)('the website of the automation tutorial', () => {
  let site: Website;

  async function packs(...words: string[]): Promise<void> {
    const { code, stdout, stderr } = await runServerCommand(site.directory, ['packs', ...words]);
    expect(code, `${stdout}\n${stderr}`).toBe(0);
  }
  const push = (...flags: string[]) => packs('push', site.packs, '--reason', 'Website', ...flags);

  beforeAll(async () => {
    site = new Website();
    await site.boot(181);
    await site.enrol(await site.startServer(inject('agentDirectory')));
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  test('one push builds it on bare hosts', async () => {
    expect(await site.onEach('which nginx haproxy cron || :')).toEqual(['', '', '']);
    await push();
    await packs('secrets', 'set', 'website', 'tls_pem', '--file', site.pem);
    await push('--wait');
    await expect.poll(() => site.serving()).toBe(BOTH);
    expect(await site.canAdminister('release')).toEqual([true, true, true]);
    const job = expect.stringContaining('--once-per');
    expect(await site.onEach('grep -s . /etc/cron.d/website-backup || :')).toEqual([job, job, '']);
  });

  test('only the web servers have the key, and only root can read it', async () => {
    const [, , line] = readFileSync(site.pem, 'utf8').split('\n');
    const modes = `grep -rlF '${line}' /etc /var/lib/opsbro/ /var/log | xargs -r stat -c %a | sort -u`;
    expect(await site.onEach(modes)).toEqual(['600', '600', '']);
  });

  test('a second push and a new inspection change nothing', async () => {
    const state = `find /etc /home -type f -printf '%p %C@\\n'
      systemctl show nginx haproxy --property MainPID,ExecReload`;
    const before = await site.onEach(state);
    await push('--wait');
    await site.onEach(`role=web; [ $(hostname) != lb-1 ] || role=balancer
      for name in packages $role admins; do opsbro compliance launch website.$name; done`);
    expect(await site.onEach(state)).toEqual(before);
  });

  test('an unchanged push finds a service that has just stopped', async () => {
    await site.hosts[0].sh('systemctl stop nginx');
    await push('--wait');
    expect((await site.hosts[0].sh('systemctl is-active nginx')).code).toBe(0);
  });

  test('it serves again when a wrong port is corrected', async () => {
    site.edit('generators/templates/nginx.tpl', '{{ parameters.port }}', '8444');
    await push('--wait');
    await expect.poll(() => site.serving()).toBe('');
    site.edit('generators/templates/nginx.tpl', '8444', '{{ parameters.port }}');
    await push();
    await expect.poll(() => site.serving()).toBe(BOTH);
  });

  test('a port that is in use is blocked and restored', async () => {
    site.edit('parameters.yaml', 'default: 8443', 'default: 22');
    await expect(push('--wait')).rejects.toThrow(
      /bind\(\) to \S+:22 failed.*the previous files were restored/,
    );
    const listeners = 'grep -sc "listen 8443" /etc/nginx/conf.d/website.conf || :';
    expect(await site.onEach(listeners)).toEqual(['1', '1', '']);
    site.edit('parameters.yaml', 'default: 22', 'default: 8443');
    await push('--wait');
    await expect.poll(() => site.serving()).toBe(BOTH);
  });

  test('a removed admin loses access and keeps the home directory', async () => {
    site.edit('parameters.yaml', 'release: { present: true', 'release: { present: false');
    await push('--wait');
    expect(await site.canAdminister('release')).toEqual([false, false, false]);
    expect(await site.canAdminister('oncall')).toEqual([true, true, true]);
    const remains = `ls -d /home/release
      grep -rs '^release\\|^ssh-' /etc/passwd /etc/sudoers.d /home/release/.ssh || :`;
    expect(await site.onEach(remains)).toEqual(site.hosts.map(() => '/home/release'));
  });
});
