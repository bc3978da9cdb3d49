import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NO_AGENT } from '@/agent/collectors/agent-view';
import resolver from '@/packs/linux/collectors/resolver';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from './watched-host';

const [NOERROR, SERVFAIL, NXDOMAIN, REFUSED] = [0, 2, 3, 5];

/** Sends every query to a local server, which responds as `codes` says for the intended address. */
async function start(serverUrl: string | null = 'wss://ops.example.org:7788') {
  const sockets = [1, 2].map(() => createSocket('udp4').bind(0, '127.0.0.1'));
  await Promise.all(sockets.map((each) => once(each, 'listening')));
  const ports = new Map<number, string>();
  const codes: Record<string, number | 'silent'> = {};
  const asked = new Set<string>();
  const resolvers = new Map<string, Resolver>();
  for (const each of sockets) {
    each.on('message', (query, peer) => {
      const server = ports.get(each.address().port);
      asked.add(
        `${server} ${query
          .toString('latin1', 12)
          .match(/[a-z]+/gi)
          .join('.')}`.toLowerCase(),
      );
      const code = codes[server] ?? NOERROR;
      if (code === 'silent') return resolvers.get(server).cancel();
      query.writeUInt16BE(0x8180 + code, 2);
      each.send(query, peer.port, peer.address);
    });
  }
  const { setServers } = Resolver.prototype;
  const spies = [
    vi.spyOn(NO_AGENT, 'serverUrl').mockReturnValue(serverUrl),
    vi.spyOn(Resolver.prototype, 'setServers').mockImplementation(function ([server]) {
      const { port } = sockets[Number(server.endsWith('.2'))].address();
      ports.set(port, server);
      resolvers.set(server, this);
      setServers.call(this, [`127.0.0.1:${port}`]);
    }),
  ];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    for (const each of sockets) each.close();
  });
  return { ...watchedHost('linux', [resolver]), codes, asked };
}

const using = (servers: string[], files = {}) =>
  hostWith({
    '/etc/resolv.conf': servers.map((each) => `nameserver ${each}\n`).join(''),
    ...files,
  });
const [ONE, BOTH] = [using(['192.0.2.1']), using(['192.0.2.1', '192.0.2.2'])];

test.each([
  ['silent', 'does not answer'],
  [SERVFAIL, 'returns SERVFAIL'],
  [REFUSED, 'returns REFUSED'],
] as const)('a name server that fails with %s alerts until it answers', async (code, text) => {
  const { see, restart, codes, asked } = await start();
  await see(ONE);
  codes['192.0.2.1'] = code;
  expect(await see(ONE)).toEqual([
    `resolver critical: DNS lookups fail: name server 192.0.2.1 ${text}`,
  ]);
  restart({ keepsMemory: true });
  expect(await see(ONE)).toEqual([]);
  codes['192.0.2.1'] = NXDOMAIN;
  expect(await see(ONE)).toEqual(['resolver ok: DNS queries are answered by 192.0.2.1']);
  expect([...asked]).toEqual(['192.0.2.1 ops.example.org']);
});

test('one of two name servers is a warning, unless it has never answered', async () => {
  const { see, codes } = await start();
  codes['192.0.2.2'] = REFUSED;
  expect(await see(BOTH)).toEqual([]);
  codes['192.0.2.2'] = NOERROR;
  await see(BOTH, 1);
  codes['192.0.2.2'] = 'silent';
  expect(await see(BOTH)).toEqual([
    'resolver warning: DNS is degraded: name server 192.0.2.2 does not answer',
  ]);
});

test('a change to a dead name server alerts, also if /etc/hosts has the name', async () => {
  const { see, codes } = await start();
  await see(ONE);
  codes['192.0.2.2'] = 'silent';
  const changed = using(['192.0.2.2'], { '/etc/hosts': '192.0.2.9 ops.example.org' });
  expect(await see(changed)).toEqual([expect.stringContaining('critical: DNS lookups fail')]);
});

test('a host without working DNS and a lost packet cause no alert', async () => {
  const { see, codes } = await start();
  for (const [code, runs] of [
    ['silent', 5],
    [NOERROR, 1],
    ['silent', 2],
    [NOERROR, 1],
  ] as const) {
    codes['192.0.2.1'] = code;
    expect(await see(ONE, runs)).toEqual([]);
  }
});

test.each(['wss://192.0.2.9:7788', 'wss://[2001:db8::9]', 'ws://localhost:7788', null])(
  'with the server %s, no query leaves the host',
  async (url) => {
    const { see, codes, asked } = await start(url);
    const local = using(['127.0.0.1', '192.0.2.2']);
    await see(local);
    codes['127.0.0.1'] = 'silent';
    expect(await see(local)).toEqual([expect.stringContaining('127.0.0.1 does not answer')]);
    expect([...asked]).toEqual(['127.0.0.1 localhost']);
  },
);

test('a host that does not use DNS is not asked', async () => {
  const { see, asked } = await start();
  await see(using(['192.0.2.1'], { '/etc/nsswitch.conf': 'hosts: files # dns\n' }));
  expect([...asked]).toEqual([]);
});

test.each([
  ['search corp.example lab.example', '', 'ops.corp.example'],
  ['search a.example\ndomain corp.example # office', '# 192.0.2.9 ops', 'ops.corp.example'],
  ['search .', '', 'ops'],
  ['search corp.example', '192.0.2.9 ops', 'ops'],
])('with %j and the hosts %j, a short server name is queried as %s', async (line, hosts, name) => {
  const { see, asked } = await start('wss://ops:7788');
  await see(
    hostWith({ '/etc/resolv.conf': `nameserver 192.0.2.1\n${line}\n`, '/etc/hosts': hosts }),
    1,
  );
  expect([...asked]).toEqual([`192.0.2.1 ${name}`]);
});
