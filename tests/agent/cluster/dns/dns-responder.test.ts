import dns, { type OptAnswer, type RecordType } from 'dns-packet';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { DnsResponder } from '@/agent/cluster/dns/dns-responder';
import { NameTable } from '@/agent/cluster/dns/name-table';
import { buildCatalog } from '@/agent/cluster/dns/service-catalog';
import { grouped } from '@/common/base/grouped';
import { seededRandom } from '@/common/base/random';
import type { MemberView } from '@/common/fleet/member';
import { viewOf } from '../../../support/member-view';
import '../../../support/seed';

function responderFor(members: readonly MemberView[], random = seededRandom(1)): DnsResponder {
  const responder = new DnsResponder(5, random);
  const catalog = buildCatalog(members, {
    ignoreChecks: false,
    wallMs: Number.MAX_SAFE_INTEGER,
    isPassing: () => true,
  });
  responder.use(new NameTable(catalog, 'opsbro', new Map()));
  return responder;
}

function query(name: string, type: RecordType = 'A', udpPayloadSize?: number): Buffer {
  const option = { type: 'OPT', name: '.', udpPayloadSize } as OptAnswer;
  const additionals = udpPayloadSize === undefined ? [] : [option];
  return dns.encode({ type: 'query', id: 7, questions: [{ name, type }], additionals });
}

function ask(responder: DnsResponder, message: Buffer, transport: 'udp' | 'tcp' = 'udp') {
  const bytes = responder.respond(message, transport) ?? Buffer.alloc(0);
  const { answers = [], flag_tc: isTruncated } = dns.decode(bytes);
  const data = answers.map((answer) => ('data' in answer ? answer.data : undefined));
  return { size: bytes.length, rcode: bytes.readUInt8(3) & 15, isTruncated, data };
}

test('a large answer is truncated to the UDP size and complete over TCP', () => {
  const responder = responderFor(Array.from({ length: 200 }, (_, n) => viewOf(n)));
  for (const [advertised, limit] of [
    [undefined, 512],
    [4_096, 1_232],
  ] as const) {
    const { size, isTruncated } = ask(responder, query('web.group.opsbro', 'A', advertised));
    expect(isTruncated).toBe(true);
    expect(size).toBeLessThanOrEqual(limit);
    expect(size).toBeGreaterThan(limit - 100);
  }
  expect(ask(responder, query('web.group.opsbro'), 'tcp').data).toHaveLength(200);
});

test('IPv6 members have AAAA and PTR records', () => {
  const responder = responderFor([viewOf(1, { metadata: { addresses: ['[2001:db8::7]:6768'] } })]);
  expect(ask(responder, query('web-1.node.opsbro', 'AAAA')).data).toEqual(['2001:db8::7']);
  expect(ask(responder, query('web-1.node.opsbro'))).toMatchObject({ rcode: 0, data: [] });
  const reverse = `7.${'0.'.repeat(23)}8.b.d.0.1.0.0.2.ip6.arpa`;
  expect(ask(responder, query(reverse, 'PTR')).data).toEqual(['web-1.node.opsbro']);
});

test('a zone label filters, and dead members and those that left are omitted', () => {
  const responder = responderFor([
    viewOf(1, { metadata: { zone: 'paris' } }),
    viewOf(2),
    viewOf(3, { state: 'dead' }),
    viewOf(4, { state: 'left' }),
  ]);
  expect(ask(responder, query('web.group.paris.opsbro')).data).toEqual(['192.0.2.1']);
  expect(ask(responder, query('web.group.opsbro')).data.sort()).toEqual(['192.0.2.1', '192.0.2.2']);
  expect(ask(responder, query('web.group.nowhere.opsbro')).rcode).toBe(3);
});

test('each node comes first in some answers', () => {
  const responder = responderFor([viewOf(1), viewOf(2), viewOf(3)]);
  const first = Array.from({ length: 50 }, () => ask(responder, query('web.group.opsbro')).data[0]);
  expect(new Set(first).size).toBe(3);
});

test('without membership the answer is SERVFAIL, which resolvers do not cache as absence', () => {
  expect(ask(new DnsResponder(5, seededRandom(1)), query('web.group.opsbro')).rcode).toBe(2);
});

test('a damaged query gets a bounded response with its ID, or none', async () => {
  const responder = responderFor([viewOf(1)]);
  const valid = query('web.group.opsbro', 'A', 1_232);
  const edits = fc.array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 4 });
  await fc.assert(
    fc.property(edits, fc.nat(valid.length * 2), (changes, length) => {
      const message = Buffer.from(valid);
      for (const [at, byte] of changes) message[at] = byte;
      const response = responder.respond(message.subarray(0, length), 'udp');
      return (
        !response || (response.length < 512 && response.readUInt16BE() === message.readUInt16BE())
      );
    }),
    { numRuns: 2_000 },
  );
  expect(responder.counters.malformed).toBeGreaterThan(100);
});

test.each<[string, number, RecordType]>([
  ['3 nodes', 3, 'A'],
  ['12 nodes', 12, 'A'],
  ['17 nodes', 17, 'A'],
  ['40 nodes in a truncated answer', 40, 'A'],
  ['20 SRV records over TCP', 20, 'SRV'],
])('each of %s comes first equally often', (_, count, type) => {
  const [name, transport] = ['default.zone.opsbro', type === 'SRV' ? 'tcp' : 'udp'] as const;
  const members = Array.from({ length: count }, (_, n) => viewOf(n));
  expect(firstRecords(members, count, query(name, type), transport)).toEqual(evenly(count));
});

test('nodes without an IPv4 address do not favour the node after them', () => {
  const members = Array.from({ length: 8 }, (_, n) =>
    viewOf(n, n < 4 ? { metadata: { addresses: [`[2001:db8::${n + 1}]:6768`] } } : {}),
  );
  expect(firstRecords(members, 4, query('default.zone.opsbro'), 'udp')).toEqual(evenly(4));
});

const DRAWS_PER_RECORD = 16;
const evenly = (count: number): number[] => Array(count).fill(DRAWS_PER_RECORD);

/** How often each record comes first, with random numbers that are spread exactly evenly. */
function firstRecords(
  members: readonly MemberView[],
  count: number,
  message: Buffer,
  transport: 'udp' | 'tcp',
): number[] {
  const draws = count * DRAWS_PER_RECORD;
  let drawn = 0;
  const responder = responderFor(members, { next: () => (drawn++ + 0.5) / draws });
  const firsts = Array.from({ length: draws }, () => ask(responder, message, transport).data[0]);
  return [...grouped(firsts, (data) => JSON.stringify(data)).values()].map(({ length }) => length);
}
