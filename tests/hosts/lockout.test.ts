// Covers: agent/compliance/applying/lockout, agent/preview, server/packs/ssh-lockouts.ts
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { runServerCommand } from '../support/console-rig';
import { canRunHosts } from './support/can-run-hosts';
import { sh } from './support/host';
import type { HostsServer } from './support/hosts-server';
import { Website } from './support/website';

const OTHER_KEY =
  'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f';
const RELOAD = { post_commands: ['systemctl reload ssh'] };
const sshd = (settings: object) => ({ sshd: { settings }, ...RELOAD });
const dropIn = (content: string) => ({
  'file-content': { file: '/etc/ssh/sshd_config.d/10-site.conf', content },
  ...RELOAD,
});

describe.skipIf(!canRunHosts)('changes that lock a host out', () => {
  let site: Website;
  let server: HostsServer;

  function write(path: string, content: string | object): void {
    const file = join(site.packs, 'base', path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  }

  function rules(name: string, host: string, list: readonly object[]): void {
    const condition = `{{collector.system.hostname}} == '${host}'`;
    write(`compliance/${name}.yaml`, {
      summary: name,
      mode: 'enforce',
      if: condition,
      rules: list,
    });
  }

  async function packs(...words: string[]) {
    const { code, stdout, stderr } = await runServerCommand(site.directory, ['packs', ...words]);
    return { code, output: stdout + stderr };
  }

  async function push(...flags: string[]): Promise<string> {
    const { code, output } = await packs('push', site.packs, '--reason', 'Test', ...flags);
    expect(code, output).toBe(0);
    return output;
  }

  async function convergence(): Promise<string[]> {
    const nodes = await server.admin().packs.nodes({ scope: 'global' });
    return nodes.map(({ name, convergence: one }) => `${name} ${one.state} ${one.reason}`).sort();
  }

  /** Lets ada log in to web-1 with a key. */
  async function resetLogin(): Promise<void> {
    rules('ssh', 'web-1', [{ directory: { directory: '/etc/ssh' } }]);
    await push('--wait');
    await sh(
      site.hosts[0],
      `rm -f /etc/ssh/sshd_config.d/* /etc/ssh/ada.keys; cd /home/ada; install -d -o ada -m 700 .ssh
      echo '${site.publicKey}' | install -o ada -m 600 /dev/stdin .ssh/authorized_keys
      systemctl reset-failed; systemctl restart ssh; opsbro compliance resume`,
    );
    await expect.poll(async () => (await site.canAdminister('ada'))[0]).toBe(true);
  }

  beforeAll(async () => {
    site = new Website();
    await site.boot(189, 'rules');
    server = await site.startServer(inject('agentDirectory'));
    await site.enrol(server);
    await site.onEach(`useradd -m -s /bin/bash ada; usermod -p '*' ada
      echo 'ada ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ada`);
    rmSync(join(site.packs, 'website'), { recursive: true });
    write('pack.yaml', { name: 'base', version: '1.0.0', summary: 'Base.' });
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  test.each<[string, (key: string) => object[], boolean]>([
    ['hardening', () => [sshd({ PermitRootLogin: 'no', PasswordAuthentication: 'no' })], true],
    ['AllowUsers with the administrator', () => [sshd({ AllowUsers: 'ada' })], true],
    ['a misspelt AllowUsers', () => [sshd({ AllowUsers: 'adda' })], false],
    [
      'a second rule for the same file',
      () => [sshd({ AllowGroups: 'ops' }), sshd({ MaxAuthTries: 3 })],
      false,
    ],
    [
      'a Match block in a new file',
      () => [dropIn('Match User ada\nPubkeyAuthentication no\n')],
      false,
    ],
    [
      'a Match block for another user',
      () => [dropIn('Match User bob\nPubkeyAuthentication no\n')],
      true,
    ],
    ['another key file', () => [sshd({ AuthorizedKeysFile: '/etc/ssh/keys/%u' })], false],
    [
      'another key file that the change fills',
      (key) => [
        { 'file-content': { file: '/etc/ssh/ada.keys', content: `${key}\n`, permissions: '644' } },
        sshd({ AuthorizedKeysFile: '/etc/ssh/%u.keys' }),
      ],
      true,
    ],
    [
      'a revoked last key',
      (key) => [{ 'authorized-keys': { user: 'ada', keys: [key], present: false } }],
      false,
    ],
    ['an added key', () => [{ 'authorized-keys': { user: 'ada', keys: [OTHER_KEY] } }], true],
    [
      'a key file that all can write',
      () => [{ 'file-rights': { file: '/home/ada/.ssh/authorized_keys', permissions: '666' } }],
      false,
    ],
    ['a stopped sshd', () => [{ service: { service: 'ssh', running: false } }], false],
  ])('a preview and a push predict the login after %s', async (name, listOf, canLogIn) => {
    await resetLogin();
    const list = listOf(site.publicKey).map((rule, at) => ({ name: `${name} ${at}`, ...rule }));
    rules('ssh', 'web-1', list);
    const outputs = [(await packs('preview', site.packs)).output, await push('--wait')];
    const warning =
      'SSH lockout on web-1: after this change, no administrator can log in. It locks out ada.';
    for (const output of outputs) {
      if (canLogIn) expect(output).not.toContain('SSH lockout');
      else expect(output).toContain(warning);
    }
    expect((await site.canAdminister('ada'))[0]).toBe(canLogIn);
  });

  test('the dashboard’s push is refused until the lockout is confirmed', async () => {
    await resetLogin();
    const { packs: api } = server.admin();
    const { revision: base } = await api.files({ scope: 'global' });
    const text = JSON.stringify({
      summary: 'x',
      mode: 'enforce',
      rules: [sshd({ DenyUsers: 'ada' })],
    });
    const changes = [{ path: 'base/compliance/deny.yaml', text }];
    const wanted = { scope: 'global', base, changes, reason: 'Test', refuseSshLockout: true };
    await expect(api.push(wanted)).rejects.toMatchObject({
      message: expect.stringContaining('SSH lockout on web-1:'),
      cause: { reasonCode: 'ssh-lockout' },
    });
    expect((await api.files({ scope: 'global' })).revision).toBe(base);
  });

  test('each host undoes its lockout, also after a crash or a reboot', async () => {
    const [killed, rebooted, routed] = site.hosts;
    const table = (hook: string, rule: string): string =>
      `table inet filter {\n chain ${hook} {\n type filter hook ${hook} priority 0; policy drop;\n ${rule}\n }\n}\n`;
    const file = (content: string) => ({ 'file-content': { file: '/etc/nftables.conf', content } });
    const service = { service: { service: 'nftables', running: true, enabled: true } };
    const reload = { post_commands: ['systemctl reload nftables'] };
    rules('ssh', 'web-1', [
      service,
      {
        ...file(`flush ruleset\n${table('input', 'ct state established accept; accept')}`),
        ...reload,
      },
    ]);
    await sh(rebooted, 'rm /etc/nftables.conf');
    await push('--wait');
    const state =
      'cat /etc/nftables.conf || :; nft -s list ruleset; ip route; systemctl is-enabled nftables || :';
    const before = await site.onEach(state);

    // The open connection of this host survives.
    const open = table('output', 'ct state established accept');
    rules('ssh', 'web-1', [service, { ...file(`flush ruleset\n${open}`), ...reload }]);
    rules('first', 'web-2', [file(table('input', 'iif lo accept')), service]);
    const serverAddress = (
      await sh(routed, "ss -Htn state established '( dport = :21790 )' | awk '{ print $4 }'")
    ).split(':')[0];
    rules('route', 'lb-1', [{ route: { to: `${serverAddress}/32`, device: 'lo' } }]);
    await push();
    await expect
      .poll(convergence)
      .toContainEqual(expect.stringMatching(/^web-1 waiting .*not confirmed/));
    const isChanged = async () => (await site.onEach(state)).map((now, at) => now !== before[at]);
    await expect.poll(isChanged).toEqual([true, true, true]);
    await expect.poll(() => sh(rebooted, 'systemctl is-active nftables || :')).toBe('active');
    await sh(killed, 'systemctl kill --signal KILL --kill-whom main opsbro-agent');
    await rebooted.reboot();
    expect(await sh(rebooted, 'nft list ruleset')).toContain('policy drop');

    await expect.poll(() => site.onEach(state), { timeout: 300_000 }).toEqual(before);
    const held = (name: string) =>
      expect.stringMatching(`^${name} blocked .*: undone, because the change cut this host off`);
    await expect.poll(convergence).toEqual(['lb-1', 'web-1', 'web-2'].map(held));
    expect(await site.onEach(state)).toEqual(before);
  });
});
