import { expect, test } from 'vitest';
import frozenServices from '@/packs/linux/collectors/frozen_services';
import { acceptQueues } from '@/packs/linux/sockets/accept-queues';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const GROUP = '/sys/fs/cgroup/system.slice/shop.service';
const hex = (value: number, digits: number) =>
  value.toString(16).toUpperCase().padStart(digits, '0');
const range = (from: number, count: number) => Array.from({ length: count }, (_, at) => from + at);

/** shop.service listens on port 9000 and on a Unix socket. Clients are given by their numbers. */
function shop({ tcp = [], length = tcp.length, unix = [], process = 'S 1', frozen = 0 } = {}) {
  const line = (peer: number, state: string, queue: number, inode: number) =>
    `   0: 0100007F:2328 0100007F:${hex(peer, 4)} ${state} 00000000:${hex(queue, 8)} 00:00000000 00000000 0 0 ${inode} 1\n`;
  const socket = (id: number, rest: string) =>
    `${hex(id, 16)}: 00000002 00000000 ${rest} /run/shop.sock\n`;
  return hostWith(
    {
      '/proc/net/tcp': `sl\n${line(0, '0A', length, 500)}${tcp.map((peer) => line(peer, '08', 80, 0)).join('')}`,
      '/proc/net/unix': `Num\n${socket(0, '00010000 0001 01   501')}${unix.map((id) => socket(id, '00000000 0001 02     0')).join('')}`,
      '/proc/net/sockstat': `sockets: used ${2 + unix.length}\nTCP: inuse ${1 + tcp.length} orphan 0 tw 0\nUDP: inuse 0\n`,
      '/proc/7/cgroup': '0::/system.slice/shop.service\n',
      '/proc/7/stat': `7 (shop) ${process} 7 7`,
      '/run/systemd/system/.keep': '',
      '/proc/self/mountinfo': '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n',
      [`${GROUP}/cgroup.events`]: `populated 1\nfrozen ${frozen}\n`,
      [`${GROUP}/cgroup.procs`]: '7\n',
    },
    { links: { '/proc/7/fd/3': 'socket:[500]', '/proc/7/fd/4': 'socket:[501]' } },
  );
}

async function run(states: (run: number) => object, first = {}) {
  const watched = watchedHost('linux', [frozenServices]);
  const changes = await watched.see(shop(first), 1);
  for (let at = 0; at < 9; at++) changes.push(...(await watched.see(shop(states(at)), 1)));
  return { ...watched, changes };
}

const WAITING = 'is not accepting the connections that wait on';
const SUSPENDED = 'shop.service is frozen: its process is suspended';

test.each([
  [(at) => ({ tcp: range(1, 2 + at) }), `critical: shop.service ${WAITING} port 9000`],
  [() => ({ tcp: range(1, 3) }), `critical: shop.service ${WAITING} port 9000`],
  [(at) => ({ length: 15 * (at + 1) }), `critical: shop.service ${WAITING} port 9000`],
  [(at) => ({ tcp: range(at * 200, 129) }), `critical: shop.service ${WAITING} port 9000`],
  [() => ({ unix: range(1, 3) }), `critical: shop.service ${WAITING} /run/shop.sock`],
  [() => ({ unix: new Array(9).fill(0) }), `critical: shop.service ${WAITING} /run/shop.sock`],
  [() => ({ process: 'T 1', tcp: [1] }), `critical: ${SUSPENDED}, and it ${WAITING} port 9000`],
  [() => ({ process: 'T 1' }), `warning: ${SUSPENDED}`],
  [() => ({ frozen: 1 }), `warning: ${SUSPENDED}`],
])('a frozen service alerts until it works again: %#', async (states, text) => {
  const { changes, see, restart } = await run(states);
  expect(changes).toEqual([`frozen ${text}`]);
  restart({ keepsMemory: true });
  expect(await see(shop(states(9)))).toEqual([]);
  expect(await see(shop())).toEqual(['frozen ok: shop.service is no longer frozen']);
});

test.each([
  ['a busy server', (at) => ({ tcp: range(at * 100, 6 + at), unix: range(at * 100, 6 + at) })],
  ['a short pause', (at) => (at === 2 ? { process: 'T 1', tcp: range(1, 50) } : {})],
  ['a queue that drains', (at) => ({ tcp: range(at, 50 - at) })],
  ['one connection to a port that is only a lock', () => ({ tcp: [1] })],
  ["a user's suspended job", () => ({ process: 'T 99' })],
])('%s causes no alert', async (_, states) => {
  expect((await run(states)).changes).toEqual([]);
});

test('a socket that has never accepted its connections is not reported', async () => {
  const unused = { tcp: range(1, 9) };
  expect((await run(() => unused, unused)).changes).toEqual([]);
});

test.each([
  [3, 'TCP6: inuse 0\n', 0],
  [3, 'TCP6: inuse 1\n', 1],
  [3, 'TCP6: inuse 10\n', 1],
  [3, '', 1],
  [0, 'TCP6: inuse 0\n', 1],
])('with %i sockets and %j, the IPv6 table yields %i queues', async (used, sockstat6, count) => {
  const any = '0'.repeat(32);
  const host = hostWith({
    '/proc/net/tcp6': `sl\n   0: ${any}:2328 ${any}:0000 0A 00000000:00000005 00:00000000 00000000 0 0 500 1\n`,
    '/proc/net/sockstat': `sockets: used ${used}\n`,
    '/proc/net/sockstat6': sockstat6,
  });
  expect(await acceptQueues(host)).toHaveLength(count);
});
