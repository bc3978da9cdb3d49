// Covers: agent/compliance/selinux, agent/cli/service, agent/collectors, scripts/package
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { hashOfText } from '@/common/node/text-hash';
import { isEnd } from '../game-day/support/fault';
import { describeChange } from '../game-day/support/webhook';
import { agentPackages } from '../package/support/built-packages';
import { diskImages } from './support/disk-image';
import {
  expectNamed,
  expectNamedCrash,
  expectNoAgentRestart,
  expectOneEndedAlert,
  expectOnlyNotified,
  expectQuiet,
} from './support/expectations';
import { NGINX_RULES } from './support/nginx-rules';
import { debIn } from './support/released-package';
import { canRunGuests } from './support/set-up';
import { Site, WAIT } from './support/site';
import { starveUntil } from './support/starvation';

const SITE = '/var/www/html/shop';
const DOWNLOAD = 'downloaded\n';
/** Where the rules create paths. */
const MANAGED = `/home/deploy ${SITE} /opt/tool /opt/source /etc/ssh /etc/sudoers.d /etc/sysctl.d /etc/cron.d /etc/modprobe.d /etc/systemd/system /etc/hosts`;

describe.skipIf(!canRunGuests)('Debian 13 with SELinux enforcing', () => {
  const site = new Site('selinux');
  const { guest } = site;
  const files = createServer((_, response) => response.end(DOWNLOAD));
  const labelOf = async (path: string) => (await guest.sh(`stat -c %C ${path}`)).split(':')[2];
  const of = (check: string) => () => site.changes.filter((change) => change.check === check);
  let booleans: string;
  let idleShare: number;
  let rules: object[];

  beforeAll(async () => {
    await site.start();
    await once(files.listen(8080, guest.gateway), 'listening');
    booleans = await guest.sh('getsebool -a; semodule -l');
  });
  afterAll(async () => {
    files.close();
    await site.stop();
  });

  test('the install command starts a sandboxed agent without changing the policy', async () => {
    expect(await guest.sh('getenforce; getsebool allow_execmem')).toMatch(/^Enforcing\n.* off$/);
    await guest.sh((await site.call('enrolment.create', {})).oneLiner);
    expect(await guest.sh('systemctl show opsbro-agent -P NoNewPrivileges')).toBe('yes');
    expect(await guest.sh('getsebool -a; semodule -l')).toBe(booleans);
  });

  test('a fresh host is quiet', async () => {
    idleShare = await expectQuiet(site);
  });

  test('the clock check works, although the policy denies timedatectl', async () => {
    expect(await site.call('checks.onNode', { nodeId: 'guest' })).toContainEqual(
      expect.objectContaining({ check: 'linux.clock-sync', state: 'ok' }),
    );
  });

  test('a stepped clock ends no alert', async () => {
    await guest.attempt('systemd-run --scope -p MemoryMax=20M -p MemorySwapMax=0 tail /dev/zero');
    await expectNamed(of('linux.oom-kills'), /OOM kills/);
    await guest.sh(`nft 'add table inet quiet; add chain inet quiet in { type filter hook input priority 0; }'
      nft add rule inet quiet in udp sport 123 drop
      date -s "-2 hours"`);
    await sleep(90_000);
    await guest.sh('date -s "+4 hours"');
    await sleep(90_000);
    expect(Number(await guest.sh('date +%s')) * 1_000).toBeGreaterThan(Date.now() + 3_600_000);
    await guest.sh('nft delete table inet quiet; systemctl restart systemd-timesyncd');
    expect(of('linux.oom-kills')().filter(isEnd)).toEqual([]);
  });

  test('a starved agent is one warning, and no failed storage', async () => {
    const read = site.listen();
    const changes = of('system.collectors');
    const problems = await starveUntil(site, idleShare, () => changes().length > 0);
    expect(changes()[0]?.text).toMatch(/the agent gets too little CPU time/);
    expect(problems.join('\n')).not.toMatch(/critical|not responding/);
    await expectOneEndedAlert(changes);
    expect(read().map(describeChange)).toEqual(changes().map(describeChange));
    expect((await site.events()).join('\n')).not.toContain('left the group');
  });

  test('a power cut is notified as a reboot without a clean shutdown', async () => {
    await guest.sh('sync');
    const cut = () => guest.cutPower().then(() => guest.powerOn());
    await expectNamedCrash(site, cut, /rebooted without a clean shutdown/);
  });

  test('a sandboxed agent gives a new file its label', async () => {
    await guest.sh('opsbro agent allow --rule-type file-content --rule-path /etc/');
    await site.enforce([
      { name: 'new', 'file-content': { file: '/etc/hosts.deny2', content: 'a\n' } },
    ]);
    await site.expectCompliant(1);
    expect(await guest.sh('systemctl show opsbro-agent -P NoNewPrivileges')).toBe('yes');
    expect(await labelOf('/etc/hosts.deny2')).toBe('net_conf_t');
  });

  test("every path that a rule creates has the policy's label", async () => {
    await guest.sh(`useradd --no-create-home --shell /bin/bash deploy
      mkdir -p /srv/tool/bin /srv/uploads; echo true >/srv/tool/bin/run
      tar -C /srv -cf /srv/tool.tar tool
      git -C /srv/tool init -q -b main; git -C /srv/tool add .
      git -C /srv/tool -c user.name=Test -c user.email=test@example.org commit -qm Add
      chcon -t httpd_sys_content_t /srv/uploads
      opsbro agent allow remediation`);
    const key = readFileSync(`${(await diskImages()).key}.pub`, 'utf8').trim();
    const url = `http://${guest.gateway}:8080/notes.txt`;
    const page = { file: `${SITE}/index.html`, content: 'shop\n', permissions: '644' };
    rules = [
      { name: 'user', user: { name: 'ada', shell: '/bin/bash' } },
      { name: 'key', 'authorized-keys': { user: 'ada', keys: [key] } },
      { name: 'key and home', 'authorized-keys': { user: 'deploy', keys: [key] } },
      { name: 'sudo', sudoers: { name: 'ada', entry: 'ada ALL=(root) NOPASSWD: /usr/bin/id' } },
      {
        name: 'sshd',
        sshd: { settings: { MaxAuthTries: 4 } },
        post_commands: ['systemctl reload ssh'],
      },
      { name: 'site', directory: { directory: SITE } },
      { name: 'page', 'file-content': page, post_commands: ['mktemp /root/reloaded.XXXX'] },
      { name: 'link', symlink: { link: `${SITE}/home.html`, target: 'index.html' } },
      { name: 'download', 'get-url': { url, dest_directory: SITE, sha256: hashOfText(DOWNLOAD) } },
      {
        name: 'archive',
        archive: { file: '/srv/tool.tar', directory: '/opt', creates: '/opt/tool' },
      },
      {
        name: 'source',
        'git-checkout': { directory: '/opt/source', url: '/srv/tool', branch: 'main' },
      },
      ...NGINX_RULES,
      { name: 'hosts', 'hosts-entry': { address: '192.0.2.9', names: ['db'] } },
      { name: 'swappiness', sysctl: { key: 'vm.swappiness', value: '23' } },
      { name: 'no sctp', 'kernel-module': { module: 'sctp', loaded: false } },
      { name: 'cron', 'cron-job': { name: 'tidy', schedule: '@daily', command: '/usr/bin/true' } },
      {
        name: 'timer',
        'systemd-timer': { name: 'tidy', on_calendar: 'daily', command: '/usr/bin/true' },
      },
    ].map((rule) => (rule.name === 'key' ? { ...rule, after: ['user'] } : rule));
    await site.enforce(rules);
    await site.expectCompliant(rules.length);
    expect(await guest.sh(`restorecon -Rnv /home/ada ${MANAGED}`)).toBe('');
    expect(await labelOf('/opt/tool/bin/run')).toBe('bin_t');
    await expectNamed(of('linux.privileges'), /ada may run \/usr\/bin\/id as root/);
  });

  test('an accidental label is corrected without the commands of its rule', async () => {
    await guest.sh(`chcon -t user_tmp_t ${SITE}/index.html
      chcon -R -t user_home_dir_t /home/ada/.ssh`);
    await expect.poll(() => guest.sh(`restorecon -Rnv /home/ada ${SITE}`), WAIT).toBe('');
    await site.expectCompliant(rules.length);
    expect(await guest.sh('ls /root/reloaded.* | wc -l')).toBe('1');
  });

  test('a label that an administrator has chosen is drift, and is kept', async () => {
    const file = { file: '/srv/uploads/a.html', content: 'a\n' };
    await site.enforce([...rules, { name: 'upload', 'file-content': file }]);
    await vi.waitFor(async () => {
      expect((await site.rules()).upload).toMatchObject({
        state: 'drifted',
        differences: [{ expected: 'var_t', found: 'httpd_sys_content_t' }],
        reason: expect.stringContaining('semanage fcontext -a -t httpd_sys_content_t'),
      });
    }, WAIT);
    expect(await labelOf(file.file)).toBe('httpd_sys_content_t');
    await site.enforce(rules);
  });

  test('after a reboot, the keys log in and nginx serves the pages', async () => {
    await guest.acrossReboot(() => guest.login('root', 'systemctl reboot'));
    expect(await guest.sh('getenforce')).toBe('Enforcing');
    expect(await guest.login('ada', 'sudo id -u')).toEqual({ code: 0, output: '0\n' });
    expect(await guest.login('deploy', 'whoami')).toEqual({ code: 0, output: 'deploy\n' });
    const read = async (name: string) =>
      (await fetch(`http://${guest.address}/shop/${name}`)).text();
    expect([await read('home.html'), await read('notes.txt')]).toEqual(['shop\n', DOWNLOAD]);
    await expect
      .poll(() => site.events(), WAIT)
      .toContainEqual(expect.stringMatching(/after a clean shutdown/));
    await site.expectCompliant(rules.length);
  });

  test('the OOM kill was one alert of 30 minutes, despite the steps and the reboots', async () => {
    const changes = of('linux.oom-kills');
    const endMs = changes()[0].receivedMs + 28 * 60_000;
    await sleep(Math.max(0, endMs - Date.now()));
    await expectOneEndedAlert(changes);
    expect(changes().at(-1)?.receivedMs).toBeGreaterThan(endMs);
  });

  test('nothing else was notified, the agent never crashed, and the policy is unchanged', async () => {
    expectOnlyNotified(site, ['linux.privileges', 'linux.oom-kills', 'system.collectors']);
    await expectNoAgentRestart(site);
    expect(await guest.sh('getsebool -a; semodule -l')).toBe(booleans);
  });

  test('the package replaces that installation', async () => {
    await guest.sh('opsbro agent uninstall --yes --keep-data');
    await guest.upload(debIn(await agentPackages(inject('packages'))), '/tmp/agent.deb');
    await guest.sh('dpkg -i /tmp/agent.deb; opsbro agent service-install --wait 5m');
    expect(await guest.sh('grep -c "denied.*execmem" /var/log/audit/audit.log || :')).toBe('0');
  });
});
