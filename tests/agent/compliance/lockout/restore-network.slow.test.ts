// @module-tag root
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { changedValues } from '@/agent/compliance/applying/lockout/network-state';
import { hostNetwork } from '@/agent/compliance/applying/lockout/restore-network';
import { runProgram } from '../run-program';

const LINK = `ip link set lo up; ip link add name a0 type veth peer name a1; ip link set a1 up
ip address add 192.0.2.2/24 dev a0; ip address add 2001:db8::2/64 dev a0 nodad; ip link set a0 up
ip route add default via 192.0.2.1`;

/** What the programs themselves print. iptables prints its own tables, whose empty chains may differ. */
const LISTING = `nft -s list ruleset 2>/dev/null | awk -v RS='\\n}\\n' '!/chain INPUT/' | sort
for save in iptables-save ip6tables-save iptables-legacy-save; do $save 2>/dev/null | grep -E '^(-A|:.* DROP)'; done
ip -4 route show table all | grep -v 'table local'; ip -6 route show table main
sysctl net.ipv4.ip_forward net.ipv4.conf net.ipv4.tcp_rmem`;

const drop = (hook: string) =>
  `table inet filter { chain ${hook} { type filter hook ${hook} priority 0; policy drop; }; }`;

/** A network namespace of its own. */
async function isolatedHost(legacy = false) {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-network-'));
  onTestFinished(() => {
    holder.kill();
    rmSync(directory, { recursive: true });
  });
  await once(holder.stdout, 'data');
  const enter = ['nsenter', `--net=/proc/${holder.pid}/ns/net`];
  const run = ([program, ...words]) =>
    runProgram([
      ...enter,
      legacy ? program.replace(/^(ip6?tables)-/, '$1-legacy-') : program,
      ...words,
    ]);
  async function sh(script: string, flags = '-ec') {
    const exit = await run(['sh', flags, script]);
    expect(exit).toMatchObject({ code: 0 });
    return exit.stdout;
  }
  await sh(LINK);
  return { sh, list: () => sh(LISTING, '-c'), network: hostNetwork(run, directory) };
}

describe('with the real kernel', () => {
  test.each([
    ['a first ruleset', '', `nft '${drop('input')}'`],
    [
      'a flushed ruleset with sets and counters',
      `nft 'table inet filter { set web { type ipv4_addr; elements = { 10.0.0.1, 10.0.0.2 }; }; chain input { type filter hook input priority 0; ip saddr @web counter accept comment "a } b"; }; }'
       nft 'table ip guard { chain in { type filter hook input priority -1; tcp dport 23 reject; }; }'`,
      `nft 'flush ruleset; ${drop('output')}'`,
    ],
    [
      'an inserted rule',
      "nft 'table ip filter { chain input { type filter hook input priority 0; tcp dport 22 accept; }; }'",
      'nft insert rule ip filter input drop',
    ],
    ['a first iptables policy', '', 'iptables -P INPUT DROP; ip6tables -A OUTPUT -j DROP'],
    [
      'iptables rules that nft flushed',
      `iptables -N WEB; iptables -A WEB -m comment --comment 'a b' -j ACCEPT
       iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j WEB`,
      `nft 'flush ruleset; ${drop('input')}'`,
    ],
    [
      'an added iptables rule',
      'iptables -A INPUT -p tcp --dport 22 -j ACCEPT',
      'iptables -I OUTPUT -j DROP',
    ],
    ['a replaced default route', '', 'ip route replace default via 192.0.2.99'],
    [
      'a blackhole',
      '',
      'ip route add blackhole 198.51.100.0/24; ip -6 route add unreachable 2001:db8:1::/48',
    ],
    [
      'flushed routes with several next hops, metrics and tables',
      `ip route add 10.1.0.0/16 nexthop via 192.0.2.3 nexthop via 192.0.2.4 weight 2
       ip route add 10.2.0.0/16 via 192.0.2.3 metric 50 table 7; ip -6 route add default via 2001:db8::1`,
      'ip route flush table 7; ip route flush table main; ip -6 route delete default',
    ],
    [
      'a kernel setting',
      'sysctl -w net.ipv4.conf.a0.forwarding=1',
      "sysctl -w net.ipv4.ip_forward=1 net.ipv4.conf.a0.rp_filter=1 'net.ipv4.tcp_rmem=4096 8192 16384'",
    ],
  ])('%s is restored', async (_name, setUp, change) => {
    const { sh, list, network } = await isolatedHost();
    await sh(setUp);
    const [before, listed] = [await network.read(), await list()];
    await sh(change);
    expect(await list()).not.toBe(listed);
    const previous = changedValues(before, await network.read());
    expect([...(await network.restore(previous))]).toEqual([]);
    expect(await list()).toBe(listed);
  });

  test('legacy iptables is restored', async () => {
    const { sh, list, network } = await isolatedHost(true);
    const [before, listed] = [await network.read(), await list()];
    await sh('iptables-legacy -P INPUT DROP; iptables-legacy -A OUTPUT -j DROP');
    expect([...(await network.restore(changedValues(before, await network.read())))]).toEqual([]);
    expect(await list()).toBe(listed);
  });

  test('what others change in other tables and routes stays', async () => {
    const { sh, list, network } = await isolatedHost();
    const before = await network.read();
    await sh(`nft '${drop('input')}'`);
    const previous = changedValues(before, await network.read());
    await sh('nft add table inet bans; ip route add 10.9.0.0/16 via 192.0.2.9');
    await network.restore(previous);
    expect(await list()).toMatch(/table inet bans[\s\S]*10\.9\.0\.0/);
    expect(await list()).not.toContain('policy drop');
  });

  test('traffic, a lost carrier and a new interface are no changes', async () => {
    const { sh, network } = await isolatedHost();
    await sh(`nft 'table inet seen { set hosts { type ipv4_addr; flags dynamic,timeout; timeout 1h; }; chain in { type filter hook input priority 0; counter add @hosts { ip saddr }; }; }'
      iptables -P FORWARD DROP; iptables -A INPUT -j ACCEPT`);
    const before = await network.read();
    await sh('ping -c1 127.0.0.1; ip link set a1 down; ip link add name b0 type veth peer name b1');
    expect(await sh('nft list set inet seen hosts')).toContain('127.0.0.1');
    const changed = Object.keys(changedValues(before, await network.read()));
    expect(changed.filter((key) => !key.includes('fe80::'))).toEqual([]);
  });

  test('a route that cannot return is named with its error', async () => {
    const { sh, network } = await isolatedHost();
    const before = await network.read();
    await sh('ip address flush dev a0');
    await sh('ip link delete a0');
    const errors = await network.restore(changedValues(before, await network.read()));
    expect(errors.get('route -4 default via 192.0.2.1 dev a0')).toContain('Cannot find device');
  });
});
