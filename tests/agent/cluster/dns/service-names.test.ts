import dns from 'dns-packet';
import { expect, test } from 'vitest';
import { DnsResponder } from '@/agent/cluster/dns/dns-responder';
import { httpSdTargets } from '@/agent/cluster/dns/http-sd';
import { NameTable } from '@/agent/cluster/dns/name-table';
import { buildCatalog } from '@/agent/cluster/dns/service-catalog';
import { ByteReader } from '@/agent/cluster/gossip/codec/byte-reader';
import { ByteWriter } from '@/agent/cluster/gossip/codec/byte-writer';
import { readMetadata, writeMetadata } from '@/agent/cluster/gossip/codec/metadata-codec';
import { createMetadata } from '@/agent/cluster/gossip/metadata';
import { generatorLanguage, generatorScope } from '@/agent/compliance/generators/cluster-values';
import { seededRandom } from '@/common/base/random';
import { createTextTemplate } from '@/common/expression/jinja/text-template';
import { variableScope } from '@/common/expression/jinja/variables';
import { METADATA_BYTES_MAX } from '@/common/fleet/member';
import { DRAINING_GROUP } from '@/common/fleet/patch';
import { FakeClock } from '@/tests/support/fake-clock';
import { memberIdOf, viewOf } from '@/tests/support/member-view';

const NOW_MS = Date.UTC(2026, 0, 2);

function encoded(metadata): Uint8Array {
  const out = new ByteWriter();
  writeMetadata(out, metadata);
  return out.done();
}

/** A member whose metadata has crossed the network. */
function redis(
  number: number,
  { bound = '0.0.0.0', health = 'passing', metadata = {}, ...view } = {},
) {
  const endpoints = [{ address: bound, port: 6379 }];
  const services = [{ id: 'redis.service', name: 'redis', health, endpoints }];
  const own = viewOf(number, { ...view, metadata: { services, ...metadata } });
  return { ...own, metadata: readMetadata(new ByteReader(encoded(own.metadata))) };
}

const dead = (ageMs: number) => ({ state: 'dead', accusations: [{}], sinceMs: NOW_MS - ageMs });
const catalogOf = (members) =>
  buildCatalog(members, { ignoreChecks: false, wallMs: NOW_MS, isPassing: () => true });

function query(members, name: string, type = 'A') {
  const responder = new DnsResponder(5, seededRandom(1));
  responder.use(new NameTable(catalogOf(members), 'opsbro', new Map()));
  const message = dns.encode({ type: 'query', id: 1, questions: [{ name, type }] });
  return dns.decode(responder.respond(message, 'tcp'));
}

/** Follows each target with a second query, as a client without the additional section does. */
function lookUpSrv(members, name = 'redis.service.opsbro'): string[] {
  return query(members, name, 'SRV')
    .answers.flatMap(({ data }) =>
      query(members, data.target).answers.map((one) => `${one.data}:${data.port}`),
    )
    .sort();
}

async function render(members, call = "service_members('redis', min=0)", listed = new Set()) {
  const nodes = { members: () => members, nodeId: memberIdOf(1) };
  const source = `{% for one in ${call} %}{{ one.address }}:{{ one.port }} {% endfor %}`;
  const template = createTextTemplate(
    source,
    generatorLanguage({ functions: new Map() }, nodes, listed),
  );
  const scope = generatorScope(variableScope(new Map()), nodes);
  const { text, missing } = await template.resolve({ clock: new FakeClock(NOW_MS), scope });
  return missing.length > 0 ? missing : text.split(' ').filter(Boolean);
}

test.each([
  ['passes', {}, '192.0.2.2'],
  ['is only suspected', { state: 'suspect' }, '192.0.2.2'],
  [
    'has an unrelated critical check',
    { metadata: { checks: { ...viewOf(1).metadata.checks, critical: 1 } } },
    '192.0.2.2',
  ],
  ['listens on another address', { bound: '198.51.100.7' }, '198.51.100.7'],
  ['restarts its agent', { ...dead(59_000), metadata: { isRestarting: true } }, '192.0.2.2'],
  [
    'stopped its agent a minute ago',
    { ...dead(60_000), metadata: { isRestarting: true } },
    undefined,
  ],
  ['has died', dead(1_000), undefined],
  ['has left', { state: 'left', metadata: { isRestarting: true } }, undefined],
  ['fails', { health: 'failing' }, undefined],
  ['is unknown', { health: 'unknown' }, undefined],
  ['listens only on loopback', { bound: '127.0.0.1' }, undefined],
  ['is drained', { metadata: { groups: [DRAINING_GROUP] } }, undefined],
  ['announces no valid address', { bound: 'a\nserver evil' }, undefined],
])('DNS, HTTP discovery and templates agree on a member that %s', async (_, facts, address) => {
  const members = [redis(1), redis(2, facts)];
  const addresses = ['192.0.2.1', ...(address ? [address] : [])];
  const sockets = addresses.map((one) => `${one}:6379`);
  expect(
    query(members, 'redis.service.opsbro')
      .answers.map(({ data }) => data)
      .sort(),
  ).toEqual(addresses);
  expect(lookUpSrv(members)).toEqual(sockets);
  const groups = httpSdTargets(catalogOf(members), new URLSearchParams('service=redis'), new Map());
  expect(groups.flatMap(({ targets }) => targets)).toEqual(sockets);
  expect(await render(members)).toEqual(sockets);
});

test.each([
  'role=shop.web',
  'role=shop.web&health=any',
  'role=redis.service&zone=empty',
  'role=redis.service&group=empty',
  'service=shop',
  'group=empty&port=9100',
])('HTTP discovery lists no target for %s, which has no member', (search) => {
  expect(httpSdTargets(catalogOf([redis(1)]), new URLSearchParams(search), new Map())).toEqual([]);
});

test('HTTP discovery requires a port for a group, even without members', () => {
  expect(() => httpSdTargets([], new URLSearchParams('group=web'), new Map())).toThrow('?port=');
});

// The forms and the name of an address are those in Consul's "Perform static DNS queries".
test.each([
  '_redis._tcp.service.opsbro',
  '_redis._tcp.redis.service.opsbro',
  'redis.service.default.opsbro',
])('%s has the SRV records', (name) => {
  expect(lookUpSrv([redis(1)], name)).toEqual(['192.0.2.1:6379']);
});

test('an SRV record for an address of its own names that address', () => {
  const { answers, additionals } = query(
    [redis(1, { bound: '192.0.2.10' })],
    'redis.service.opsbro',
    'SRV',
  );
  expect(answers).toMatchObject([{ data: { target: 'c000020a.addr.opsbro', port: 6379 } }]);
  expect(additionals).toMatchObject([{ name: 'c000020a.addr.opsbro', data: '192.0.2.10' }]);
});

test('a member that was remembered but not seen yet is neither listed nor dropped', async () => {
  const members = [viewOf(1), redis(2, { state: 'dead', sinceMs: NOW_MS - 1_000 })];
  expect(query(members, 'redis.service.opsbro').rcode).toBe('SERVFAIL');
  expect(await render(members)).toEqual([expect.stringContaining('on web-2 is not known yet')]);
});

test('a template fails below its minimum, and records the service', async () => {
  const listed = new Set();
  const members = [redis(1), redis(2, { health: 'failing' })];
  await expect(render(members, "service_members('redis', min=2)", listed)).rejects.toThrow(
    'service redis has 1 serving member, and the minimum is 2',
  );
  await expect(render(members, "service_members('rediss')")).rejects.toThrow('0 serving members');
  await expect(render([], "service_members('redis', min=0)")).rejects.toThrow('needs gossip');
  expect([...listed]).toEqual(['redis']);
});

test('services never make the metadata too large', () => {
  const names = (prefix: string) =>
    Array.from({ length: 300 }, (_, at) => `${prefix}-${at}`.padEnd(40, 'x'));
  const endpoints = Array.from({ length: 32 }, (_, at) => ({
    address: '2001:db8::1',
    port: 8000 + at,
  }));
  const services = names('service').map((id) => ({ id, health: 'passing', endpoints }));
  const sizeOf = (more) => {
    const metadata = createMetadata(
      { ...viewOf(1).metadata, services, ...more },
      memberIdOf(1),
      1,
      1,
    );
    return [metadata.services.length > 0, encoded(metadata).length <= METADATA_BYTES_MAX];
  };
  expect(sizeOf({})).toEqual([true, true]);
  expect(sizeOf({ groups: names('group'), roles: names('role') })).toEqual([false, true]);
});
