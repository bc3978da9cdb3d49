import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import dns from 'dns-packet';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { CatalogFile } from '@/agent/cluster/dns/catalog-file';
import { catalogPath } from '@/agent/cluster/dns/catalog-path';
import { DnsResponder } from '@/agent/cluster/dns/dns-responder';
import { LiveCatalog } from '@/agent/cluster/dns/live-catalog';
import { runStandby } from '@/agent/cluster/dns/standby';
import { seededRandom } from '@/common/base/random';
import { FakeClock } from '@/tests/support/fake-clock';
import { viewOf } from '@/tests/support/member-view';

const DAY_MS = 86_400_000;
const UNSEEN = { state: 'dead', sinceMs: new FakeClock().wallMs() };
const ADDRESS = ['192.0.2.2'];

function redis({ health = 'passing', ...view } = {}) {
  const endpoints = [{ address: '0.0.0.0', port: 6379 }];
  return viewOf(2, { ...view, metadata: { services: [{ id: 'redis', health, endpoints }] } });
}

const gossipOf = (peers) => peers && { self: viewOf(1), members: () => [viewOf(1), ...peers] };

function start(peers, saved?, own = {}) {
  const clock = new FakeClock();
  const cluster = { membership: gossipOf(peers), isStarting: true, zone: 'default', ...own };
  const settings = { domain: 'opsbro', ttlSeconds: 5, ports: {} };
  const health = { version: 0, hasResult: () => false };
  return { clock, cluster, live: new LiveCatalog({ clock, cluster, health, settings }, saved) };
}

const SAVED = start([redis()]).live.read();

function query(responder, name = 'redis.service.opsbro') {
  const message = dns.encode({ type: 'query', id: 1, questions: [{ name, type: 'A' }] });
  const { rcode, answers } = dns.decode(responder.respond(message, 'udp'));
  return rcode === 'NOERROR' ? answers.map(({ data }) => data) : rcode;
}

function lookUp(catalog, name?) {
  const responder = new DnsResponder(0, seededRandom(1));
  responder.setCatalog(catalog);
  return query(responder, name);
}

describe('after a restart', () => {
  test.each([
    ['gossip has not started', undefined],
    ['the member has not responded', [redis(UNSEEN)]],
    ['the member is not remembered', []],
    ["an older member's health is not fetched", [viewOf(2, { metadata: { roles: ['redis'] } })]],
  ])('names resolve while %s', (_title, peers) => {
    expect(lookUp(start(peers).live.read())).not.toEqual(ADDRESS);
    const { live } = start(peers, SAVED);
    expect(lookUp(live.read())).toEqual(ADDRESS);
    expect(lookUp(live.read(), 'web-2.node.opsbro')).toEqual(ADDRESS);
    expect(live.isCarried).toBe(true);
  });

  test.each([
    ['is failing', redis({ health: 'failing' }), []],
    ['is dead', redis({ ...UNSEEN, accusations: [{}] }), []],
    ['has left', redis({ state: 'left' }), 'NXDOMAIN'],
    ['no longer has the service', viewOf(2), 'NXDOMAIN'],
  ])('a member that %s is removed at once', (_title, peer, result) => {
    const { live } = start([peer], SAVED);
    expect(lookUp(live.read())).toEqual(result);
    expect(live.isCarried).toBe(false);
  });

  test('a member that never responds is removed after 30 seconds', async () => {
    const { live, clock } = start([redis(UNSEEN)], SAVED);
    expect(lookUp(live.read())).toEqual(ADDRESS);
    await clock.advance(30_000);
    expect(lookUp(live.read())).toEqual([]);
  });

  test.each([{ zone: 'paris' }, { isStarting: false }])('nothing is carried with %o', (cluster) => {
    expect(lookUp(start(undefined, SAVED, cluster).live.read())).toBe('SERVFAIL');
  });

  test('of gossip alone, names keep resolving', async () => {
    const { live, cluster, clock } = start([redis()]);
    live.read();
    await clock.advance(DAY_MS);
    for (const peers of [undefined, [], [redis()]]) {
      cluster.membership = gossipOf(peers);
      expect(lookUp(live.read())).toEqual(ADDRESS);
    }
  });
});

describe('the saved catalog', () => {
  const { signal } = new AbortController();

  function open() {
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-dns-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const [clock, warn] = [new FakeClock(), vi.fn()];
    return { directory, clock, warn, file: new CatalogFile(directory, clock, { warn }) };
  }

  test('expires a day after the agent last ran, however long it was unchanged', async () => {
    const { file, clock } = open();
    await file.save(SAVED, signal);
    await clock.advance(9 * DAY_MS);
    await file.save(SAVED, signal);
    await clock.advance(DAY_MS - 1_000);
    expect(file.read()).toEqual(SAVED);
    await clock.advance(1_000);
    expect(file.read()).toBeUndefined();
  });

  test.each(['', '{"zone":', '\0\0', 'null', '{"nodes":[{}]}'])(
    'is ignored if it is %j',
    (text) => {
      const { file, directory, warn } = open();
      writeFileSync(catalogPath(directory), text);
      expect(file.read()).toBeUndefined();
      expect(warn).toHaveBeenCalledOnce();
    },
  );

  test('is written once the disk works again, with one warning', async () => {
    const { file, directory, clock, warn } = open();
    rmSync(directory, { recursive: true });
    for (const attempt of [1, 2, 3]) {
      if (attempt === 3) mkdirSync(directory);
      await file.save(SAVED, signal);
      await clock.advance(500);
    }
    expect(file.read()).toEqual(SAVED);
    expect(warn).toHaveBeenCalledOnce();
  });
});

describe('the standby', () => {
  function run() {
    const state = { catalog: SAVED, version: 1, isAgentUp: false, returns: 0, hasExited: false };
    const [clock, responder] = [new FakeClock(), new DnsResponder(0, seededRandom(1))];
    void runStandby({
      ...{ clock, responder },
      file: { confirmedMs: () => state.version, read: () => state.catalog },
      isAgentResponding: async () => state.isAgentUp,
      returnToAgent: async () => ++state.returns > 0,
    }).then(() => {
      state.hasExited = true;
    });
    return { state, clock, responder };
  }

  test('answers its first query, and follows the file', async () => {
    const { state, clock, responder } = run();
    expect(query(responder)).toEqual(ADDRESS);
    Object.assign(state, { catalog: undefined, version: undefined });
    await clock.advance(1_000);
    expect(query(responder)).toBe('SERVFAIL');
  });

  test('returns the resolver only to an agent that stays up', async () => {
    const { state, clock } = run();
    for (const isAgentUp of [true, false, true]) {
      state.isAgentUp = isAgentUp;
      await clock.advance(4_000);
    }
    expect(state).toMatchObject({ returns: 0, hasExited: false });
    await clock.advance(2_000);
    expect(state).toMatchObject({ returns: 1, hasExited: true });
  });

  test('exits five minutes after its last query', async () => {
    const { state, clock, responder } = run();
    await clock.advance(200_000);
    query(responder);
    await clock.advance(290_000);
    expect(state.hasExited).toBe(false);
    await clock.advance(20_000);
    expect(state).toMatchObject({ returns: 0, hasExited: true });
  });
});
