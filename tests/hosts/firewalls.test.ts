// Covers: agent/compliance, docs/guides/firewalls.md
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { canRunHosts } from './support/can-run-hosts';
import { type Enforce, enforceOn } from './support/enforce-on';
import { sh, startHost, type TestHost } from './support/host';
import { type Network, openNetwork } from './support/network';

const GUIDE = readFileSync(new URL('../../docs/guides/firewalls.md', import.meta.url), 'utf8');
const REPLY_MS = 1_500;
const LISTENER = `for (const port of [6768, 7788]) {
  require("net").createServer((socket) => socket.on("error", () => {}).end()).listen(port);
  const udp = require("dgram").createSocket("udp4").bind(port);
  udp.on("message", (data, from) => udp.send(data, from.port, from.address));
}`;
const OWN_CHAIN = `nft 'add table inet filter; add chain inet filter input { type filter hook input priority 0; }'`;
const RESET = `systemctl stop firewalld; ufw --force reset; rm -f /etc/ufw/*.rules.*
  nft flush ruleset; rm -f /etc/firewalld/zones/* /etc/firewalld/policies/*`;
const START = {
  firewalld: 'systemctl reset-failed; systemctl start firewalld; firewall-cmd --state',
  ufw: 'ufw --force enable',
  nftables: `${OWN_CHAIN}; nft add rule inet filter input drop`,
};
const COMPLIANT = ['firewall-rule compliant'];

describe.skipIf(!canRunHosts)('firewalld, ufw and nftables', () => {
  let network: Network;
  let host: TestHost;
  let enforce: Enforce;

  const run = (script: string) => sh(host, `set -e; sudo() { "$@"; }\n${script}`);
  const rule = (text: string, more = {}) => enforce(['firewall-rule', { rule: text, ...more }]);

  async function isOpen(port: number, protocol = 'tcp'): Promise<boolean> {
    const socket = protocol === 'tcp' ? connect(port, host.address) : createSocket('udp4');
    if ('send' in socket) socket.send('ping', port, host.address);
    const signal = AbortSignal.timeout(REPLY_MS);
    const reply = once(socket, 'send' in socket ? 'message' : 'connect', { signal });
    const hasReplied = await reply.then(Boolean, () => false);
    await ('send' in socket ? socket[Symbol.asyncDispose]() : socket.destroy());
    return hasReplied;
  }

  /** The rule fails while the port is closed, and its command opens the port. */
  async function commandOpens(text: string, more = {}, protocol = 'tcp'): Promise<string> {
    const [result = ''] = await rule(text, more);
    const [, command = ''] = /blocks the port; run "(.*)"/.exec(result) ?? [];
    expect(result).toMatch(/^firewall-rule drifted .*blocks the port/);
    expect(await isOpen(6768, protocol)).toBe(false);
    await run(command);
    expect([await isOpen(6768, protocol), await rule(text, more)]).toEqual([true, COMPLIANT]);
    return command;
  }

  beforeAll(async () => {
    network = await openNetwork(193);
    host = await startHost({ network, name: 'firewalls', kind: 'firewall' });
    enforce = await enforceOn(host);
    await run(`systemd-run node -e '${LISTENER}'`);
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await network?.[Symbol.asyncDispose]();
  });
  beforeEach(async () => {
    await run(RESET);
    await expect.poll(() => isOpen(7788)).toBe(true);
  });

  test.each(Object.entries(START))("the guide's commands open %s", async (name, start) => {
    const ports = () => Promise.all([isOpen(6768), isOpen(6768, 'udp'), isOpen(7788)]);
    await run(start);
    expect(await ports()).toEqual([false, false, false]);
    await run(new RegExp(`^## ${name}\n[^#]*?\`{3}sh\n([^\`]+)`, 'm').exec(GUIDE)?.[1] ?? 'false');
    expect(await ports()).toEqual([true, true, true]);
  });

  describe.each(['firewalld', 'ufw'] as const)('under %s', (name) => {
    beforeEach(() => run(START[name]));

    test('a rule without its chain gives the command that opens the port', async () => {
      const command = await commandOpens('tcp dport 6768 accept');
      if (name === 'firewalld') expect(GUIDE).toContain(command);
    });

    test('a rule in another table is added, but not compliant while the port is blocked', async () => {
      await run(OWN_CHAIN);
      await commandOpens('udp dport { 6700-6800, 53 } counter accept', {}, 'udp');
      expect(await run('nft list chain inet filter input')).toContain('6700-6800');
    });

    test('the command for a rule with a source opens the port only to that source', async () => {
      await run(OWN_CHAIN);
      await commandOpens(`ip saddr ${network.address}/24 tcp dport 6768 ct state new accept`);
      expect(await rule(`ip saddr ${network.address} tcp dport 6768 accept`)).toEqual([
        'firewall-rule fixed',
      ]);
      expect((await rule('tcp dport 6768 accept'))[0]).toContain('blocks the port');
    });

    test('rules that open no incoming port are not affected', async () => {
      await run(`${OWN_CHAIN}
        nft 'add chain inet filter output { type filter hook output priority 0; }'`);
      const results = await enforce(
        ['firewall-rule', { rule: 'tcp dport 443 accept', chain: 'output' }],
        ['firewall-rule', { rule: 'iif lo tcp dport 5432 accept' }],
        ['firewall-rule', { rule: 'ct state established,related accept' }],
        ['firewall-rule', { rule: 'tcp dport 23 drop' }],
      );
      expect(results).toEqual(Array(4).fill('firewall-rule fixed'));
    });
  });

  test.each([
    ['firewalld', 'firewall-cmd --add-port=6000-7000/tcp', true],
    ['firewalld', 'firewall-cmd --add-port=6768/udp', false],
    ['firewalld', 'firewall-cmd --add-protocol=tcp', true],
    ['firewalld', 'firewall-cmd --permanent --add-port=6768/tcp', false],
    ['firewalld', 'firewall-cmd --zone=trusted --add-interface=eth0', true],
    ['firewalld', 'firewall-cmd --zone=trusted --add-interface=docker0', false],
    [
      'firewalld',
      'firewall-cmd --add-port=6768/tcp; firewall-cmd --zone=drop --add-interface=eth0',
      false,
    ],
    [
      'firewalld',
      `firewall-cmd --add-port=6768/tcp; firewall-cmd --add-rich-rule='rule port port=6768 protocol=tcp reject'`,
      false,
    ],
    ['firewalld', 'systemctl stop firewalld', true],
    ['ufw', 'ufw limit 6768/tcp', true],
    ['ufw', 'ufw allow 80,6768/tcp', true],
    ['ufw', 'ufw default allow', true],
    ['ufw', 'ufw deny 6768; ufw allow 6000:7000/tcp', false],
    ['ufw', 'ufw disable', true],
  ] as const)(
    'with %s after "%s", the rule agrees with a connection',
    async (name, setup, isAdmitted) => {
      await run(`${START[name]}; ${setup}; ${OWN_CHAIN}`);
      const [result = ''] = await rule('tcp dport 6768 accept');
      expect([await isOpen(6768), result.split(' ')[1]], result).toEqual([
        isAdmitted,
        isAdmitted ? 'fixed' : 'drifted',
      ]);
    },
  );

  test("the command names the interface's zone, also for a rule in firewalld's own table", async () => {
    await run(
      `${START.firewalld}; firewall-cmd --permanent --zone=work --add-interface=eth0; firewall-cmd --reload`,
    );
    const place = { table: 'firewalld', chain: 'filter_IN_work_allow' };
    expect(await commandOpens('tcp dport 6768 accept', place)).toContain('--zone=work');
  });

  test('a rule is unknown while firewalld is in panic mode', async () => {
    await run(
      `${START.firewalld}; firewall-cmd --add-port=6768/tcp; firewall-cmd --panic-on; ${OWN_CHAIN}`,
    );
    expect((await rule('tcp dport 6768 accept'))[0]).toMatch(/unknown .*panic mode/);
    expect(await isOpen(6768)).toBe(false);
  });

  test('a rule is unknown if firewalld uses iptables', async () => {
    await run(`sed -i.orig 's/^FirewallBackend=.*/FirewallBackend=iptables/' /etc/firewalld/firewalld.conf
      ${START.firewalld}; mv /etc/firewalld/firewalld.conf.orig /etc/firewalld/firewalld.conf; ${OWN_CHAIN}`);
    expect((await rule('tcp dport 6768 accept'))[0]).toMatch(/unknown .*iptables backend/);
  });
});
