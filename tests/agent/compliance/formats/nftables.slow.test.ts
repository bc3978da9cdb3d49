import { describe, expect, test } from 'vitest';
import { firewallRule } from '@/agent/compliance/rule-types/firewall-rule';
import { canCompareWith, isolatedHost, testMachine } from './differential';

async function hostWith(...rules: string[]) {
  const machine = testMachine();
  machine.put('/etc/services', 'ssh 22/tcp\n');
  machine.put('/etc/protocols', 'icmp 1\ntcp 6\nudp 17\n');
  machine.put(
    '/etc/nftables.conf',
    `table inet filter {
      set blocked { type ipv4_addr; elements = { 192.0.2.9 }; }
      set links { type iface_index; elements = { lan0 }; }
      counter web {}
      chain other {}
      chain inner { tcp dport 22 accept; }
      chain outer { tcp dport 22 goto inner; }
      map ports { type inet_service : verdict; elements = { 21 : drop, 22 : jump inner }; }
      chain deny { log; counter drop; }
      chain guard { ip saddr 192.0.2.1 return; drop; }
      chain input { type filter hook input priority filter; policy drop;
        ${rules.join('\n')}
      }
    }\n`,
  );
  const host = await isolatedHost(machine);
  await host.sh('ip link add lan0 type veth peer name lan1; nft -f /etc/nftables.conf');
  return { ...host, listing: () => host.sh('nft --handle list ruleset') };
}

describe.runIf(canCompareWith('/usr/sbin/nft'))('firewall rules and the real nft', () => {
  test('two spellings of a rule claim the same object', async () => {
    const { view } = await hostWith();
    const objectOf = async (rule) => {
      const wanted = await firewallRule.normalise(firewallRule.parameters.parse({ rule }), view);
      return firewallRule.manages(wanted)[0].object;
    };
    expect(await objectOf('tcp dport ssh drop')).toBe(await objectOf('tcp dport {22} drop'));
    expect(await objectOf('tcp dport ssh drop')).not.toBe(await objectOf('tcp dport 23 drop'));
  });

  test.each([
    ['tcp dport {3306,5432} accept', 'tcp dport { 5432, 3306 } accept'],
    ['tcp dport ssh accept', 'tcp dport 22 counter accept comment "for now"'],
    ['ip saddr 192.0.2.1/32 drop', 'counter ip saddr 192.0.2.1 drop'],
    ['ip6 saddr 2001:DB8:0::1 drop', 'ip6 saddr 2001:db8::1 drop'],
    ['tcp dport {22} ip saddr @blocked drop', 'ip saddr @blocked tcp dport 22 drop'],
    ['iif {lan1,lo,lan0} jump other', 'iif { lo, lan0, lan1 } jump other'],
    ['meta iif lan0 counter name web', 'iif "lan0" counter name "web"'],
    ['iif @links accept', 'iif @links accept'],
    ['fib saddr . iif oif missing drop', 'fib saddr . iif oif missing drop'],
    ['ct state {related,established} accept', 'ct state established,related accept'],
    ['udp dport 53 reject with icmpx type port-unreachable', 'udp dport 53 reject'],
  ])('%s is found and deleted if it was added twice as %s', async (rule, added) => {
    const host = await hostWith(added, 'tcp dport 80 accept', added);
    const before = await host.listing();
    expect((await host.inspect(firewallRule, { rule })).differences).toEqual([]);
    expect((await host.inspect(firewallRule, { rule, present: false })).changes).toHaveLength(2);
    expect(await host.listing()).toBe(before);
    expect((await host.remediate(firewallRule, { rule, present: false })).differences).toEqual([]);
    expect(await host.listing()).toContain('tcp dport 80 accept');
    expect((await host.remediate(firewallRule, { rule })).differences).toEqual([]);
  });

  test.each([
    'tcp sport 22 tcp dport 80 accept',
    'tcp sport 80 tcp dport 22 drop',
    'ip saddr 192.0.2.1 tcp sport 80 tcp dport 22 accept',
  ])('%s is another rule, and stays', async (added) => {
    const host = await hostWith(added);
    const forbidden = { rule: 'tcp sport 80 tcp dport 22 accept', present: false };
    expect((await host.inspect(firewallRule, forbidden)).differences).toEqual([]);
  });

  test.each([
    'tcp dport nonsense accept',
    'iif 1 accept',
    'iif 1 ip saddr @blocked @th,0,8 1 jump other',
  ])('%s has no normal form, so it does not count as absent', async (rule) => {
    const host = await hostWith('iif lo accept');
    await expect(host.inspect(firewallRule, { rule, present: false })).rejects.toThrow(
      'cannot verify',
    );
  });

  test.each([
    'drop',
    'counter reject with icmpx type admin-prohibited',
    'log prefix "in: " flags all counter drop comment "last"',
    'reject with icmp type host-prohibited',
    'goto other',
    'counter jump deny',
  ])('a rule after %s is not compliant, and moves only with first', async (last) => {
    const rule = 'tcp dport 8080 accept';
    for (const host of [await hostWith(last), await hostWith(last, rule)]) {
      expect(await host.inspect(firewallRule, { rule })).toMatchObject({
        differences: [{ expected: rule }],
        changes: [],
        remark: expect.stringContaining('first: true'),
      });
      expect((await host.remediate(firewallRule, { rule, first: true })).differences).toEqual([]);
    }
  });

  test.each([
    ['jump inner', true],
    ['iif lo jump outer', true],
    ['tcp dport vmap { 21 : drop, 22 : goto inner }', true],
    ['tcp dport vmap @ports', true],
    ['jump guard; counter jump inner comment "last"', true],
    ['jump other', false],
    ['log prefix "jump inner "', false],
    ['counter drop; jump inner', false],
    ['jump deny; jump outer', false],
  ])('after %s, a rule in a regular chain is in effect: %s', async (rules, isReached) => {
    const host = await hostWith(rules);
    const finding = await host.inspect(firewallRule, {
      chain: 'inner',
      rule: 'tcp dport 22 accept',
    });
    expect(finding.differences).toMatchObject(isReached ? [] : [{ found: 'an unreachable chain' }]);
  });

  test('a chain that no longer returns is noticed at once', async () => {
    const rule = 'tcp dport 22 accept';
    const host = await hostWith('jump other', rule);
    expect((await host.inspect(firewallRule, { rule })).differences).toEqual([]);
    await host.sh('nft add rule inet filter other drop');
    expect((await host.inspect(firewallRule, { rule })).remark).toContain('first: true');
  });

  test.each(['ip saddr @gone drop', 'tcp dport vmap @gone', 'jump gone', 'counter name "gone"'])(
    '%s is absent, because the table lacks what it names',
    async (rule) => {
      const host = await hostWith('ip saddr @blocked drop');
      expect((await host.inspect(firewallRule, { rule, present: false })).differences).toEqual([]);
    },
  );

  test('a conditional verdict hides nothing, and a dormant table everything', async () => {
    const rule = 'tcp dport 22 accept';
    const host = await hostWith('limit rate over 5/second drop', 'log', 'jump guard', rule);
    expect((await host.inspect(firewallRule, { rule })).differences).toEqual([]);
    await host.sh('nft add table inet filter "{ flags dormant; }"');
    expect((await host.inspect(firewallRule, { rule })).remark).toContain('dormant');
    await host.sh('nft add table inet filter');
    expect((await host.inspect(firewallRule, { rule })).differences).toEqual([]);
  });
});
