import { isIP } from 'node:net';
import dns, { type Answer, type DecodedPacket, type OptAnswer, type Question } from 'dns-packet';
import type { Random } from '@/common/base/random';
import type { SavedCatalog } from './catalog-file';
import { addressesOf, srvTargets } from './entry-records';
import { type NameEntry, NameTable } from './name-table';

export type DnsTransport = 'udp' | 'tcp';

const RCODE = { ok: 0, formErr: 1, servFail: 2, nxDomain: 3, notImp: 4, refused: 5, badVers: 16 };
const HEADER_BYTES = 12;
const OPCODE_MASK = 0x7800;
/** Fits an IPv6 packet on any link without fragmentation. */
const EDNS_BYTES_MAX = 1_232;
const TCP_BYTES_MAX = 65_535;
const CACHE_ENTRIES_MAX = 4_096;
const CACHED_BYTES_MAX = 1_232;

interface Result {
  readonly rcode: number;
  readonly answers?: Answer[];
  readonly authorities?: Answer[];
  readonly additionals?: Answer[];
}

interface Built {
  readonly response: Buffer;
  /** Before truncation. */
  readonly answerCount: number;
}

/** Builds authoritative DNS responses from a name table. It never recurses. */
export class DnsResponder {
  readonly counters = { queries: 0, malformed: 0 };
  #ttl: number;
  readonly #random: Random;
  /** By the record that comes first, and the query. */
  readonly #cache = new Map<string, Buffer>();
  /** The number of answers to each cached query. */
  readonly #answerCounts = new Map<string, number>();
  #table: NameTable | undefined;
  #selfId = '';

  constructor(ttlSeconds: number, random: Random) {
    this.#ttl = ttlSeconds;
    this.#random = random;
  }

  /** @param table undefined while membership is unknown, which causes SERVFAIL */
  use(table: NameTable | undefined, selfId = ''): void {
    this.#selfId = selfId;
    this.#table = table;
    this.#clearCache();
  }

  setCatalog(catalog: SavedCatalog | undefined): void {
    const ports = new Map(Object.entries(catalog?.ports ?? {}));
    this.#ttl = catalog?.ttlSeconds ?? this.#ttl;
    this.use(catalog && new NameTable(catalog.nodes, catalog.domain, ports), catalog?.selfId);
  }

  /** @returns undefined if the message must be dropped */
  respond(message: Buffer, transport: DnsTransport): Buffer | undefined {
    this.counters.queries += 1;
    // Responding to a response could start a loop between two servers.
    if (message.length < HEADER_BYTES || message.readUInt8(2) >= 0x80) {
      this.counters.malformed += 1;
      return undefined;
    }
    const draw = this.#random.next();
    const key = `${transport} ${message.toString('latin1', 2)}`;
    const cached = this.#cache.get(`${firstOf(this.#answerCounts.get(key) ?? 0, draw)} ${key}`);
    if (cached !== undefined) {
      const response = Buffer.from(cached);
      response.writeUInt16BE(message.readUInt16BE(0));
      return response;
    }
    try {
      const { response, answerCount } = this.#build(message, transport, draw);
      if (this.#cache.size >= CACHE_ENTRIES_MAX) this.#clearCache();
      if (message.length + response.length <= CACHED_BYTES_MAX) {
        this.#answerCounts.set(key, answerCount);
        this.#cache.set(`${firstOf(answerCount, draw)} ${key}`, response);
      }
      return response;
    } catch {
      this.counters.malformed += 1;
      const flags = (message.readUInt16BE(2) & OPCODE_MASK) | RCODE.formErr;
      return dns.encode({ type: 'response', id: message.readUInt16BE(0), flags });
    }
  }

  #clearCache(): void {
    this.#cache.clear();
    this.#answerCounts.clear();
  }

  /**
   * @param draw in [0, 1); selects the first answer, which most clients use
   * @throws for a malformed query
   */
  #build(message: Buffer, transport: DnsTransport, draw: number): Built {
    // The counts are checked first, so that a short packet cannot cause a long decode.
    if (message.readUInt16BE(4) !== 1 || message.readUInt16BE(10) > 2) throw new Error('counts');
    const query = dns.decode(message);
    const [question] = query.questions ?? [];
    const options = (query.additionals ?? []).filter((record) => record.type === 'OPT');
    if (question === undefined || options.length > 1) throw new Error('sections');
    const [edns] = options;
    const result: Result = this.#resolve(query, question, edns);
    const { answers: all = [] } = result;
    const first = firstOf(all.length, draw);
    const answers = [...all.slice(first), ...all.slice(0, first)];
    const udpBytes = Math.min(Math.max(edns?.udpPayloadSize ?? 0, 512), EDNS_BYTES_MAX);
    const bytesMax = transport === 'tcp' ? TCP_BYTES_MAX : udpBytes;
    const encode = (part: Result, flags = 0) => encodeResponse(query, edns, part, flags);
    return { response: fitted({ ...result, answers }, encode, bytesMax), answerCount: all.length };
  }

  #resolve(query: DecodedPacket, question: Question, edns: OptAnswer | undefined) {
    const table = this.#table;
    const type: string = question.type;
    if (edns !== undefined && edns.ednsVersion > 0) return { rcode: RCODE.badVers };
    if (((query.flags ?? 0) & OPCODE_MASK) !== 0) return { rcode: RCODE.notImp };
    if (question.class !== 'IN' || /^[AI]XFR$/.test(type)) return { rcode: RCODE.refused };
    if (table === undefined) return { rcode: RCODE.servFail };
    return this.#lookUp(table, question);
  }

  #lookUp(table: NameTable, { name: asked, type }: Question): Result {
    const name = asked.toLowerCase();
    const { domain } = table;
    const record = { name: asked, ttl: this.#ttl };
    const pointers = table.pointers.get(name);
    if (pointers !== undefined) {
      const names = type === 'PTR' ? pointers : [];
      return { rcode: RCODE.ok, answers: names.map((data) => ({ ...record, type: 'PTR', data })) };
    }
    if (name !== domain && !name.endsWith(`.${domain}`)) return { rcode: RCODE.refused };
    const authorities = [this.#soa(domain)];
    const apex = this.#apex(domain).filter((one) => one.name === name && one.type === type);
    if (apex.length > 0) return { rcode: RCODE.ok, answers: apex };
    // RFC 2782 names put a service and a protocol before the name.
    const plain = name
      .replace(/^_([\w-]+)\._tcp\.service\./, '$1.service.')
      .replace(/^(_[\w-]+\.)?_(tcp|udp)\./, '');
    const entry = table.names.get(name) ?? table.names.get(plain);
    if (entry === undefined) return { rcode: RCODE.nxDomain, authorities };
    // A resolver would cache an empty answer instead of trying another server.
    if (entry.isPending && entry.nodes.size === 0) return { rcode: RCODE.servFail };
    return this.#records(entry, { name: asked, type }, table);
  }

  #records(entry: NameEntry, { name: asked, type }: Question, table: NameTable): Result {
    const nodes = [...entry.nodes];
    const services = type === 'SRV' ? nodes.flatMap((node) => srvTargets(table, entry, node)) : [];
    if (services.length > 0) {
      const answers = services.map(({ target, port }): Answer => {
        const data = { priority: 1, weight: 1, port, target };
        return { name: asked, ttl: this.#ttl, type: 'SRV', data };
      });
      const hosts = new Map(services.map(({ target, addresses }) => [target, addresses]));
      const additionals = [...hosts].flatMap(([name, all]) => this.#addresses(name, all));
      return { rcode: RCODE.ok, answers, additionals };
    }
    const addresses = nodes.flatMap((node) => addressesOf(entry, node));
    const answers = this.#addresses(asked, addresses).filter(
      (answer) => answer.type === type || String(type) === 'ANY',
    );
    if (answers.length > 0) return { rcode: RCODE.ok, answers };
    return { rcode: RCODE.ok, authorities: [this.#soa(table.domain)] };
  }

  #addresses(name: string, addresses: readonly string[]): Answer[] {
    return (['A', 'AAAA'] as const).flatMap((type) => {
      const found = addresses.filter((address) => isIP(address) === (type === 'A' ? 4 : 6));
      return [...new Set(found)].map((data) => ({ name, ttl: this.#ttl, type, data }));
    });
  }

  #apex(name: string): Answer[] {
    return [
      this.#soa(name),
      { name, type: 'NS', ttl: this.#ttl, data: `${this.#selfId}.node.${name}` },
    ];
  }

  #soa(name: string): Answer {
    const times = { refresh: 3_600, retry: 600, expire: 86_400, minimum: this.#ttl };
    const data = { mname: name, rname: `hostmaster.${name}`, serial: 1, ...times };
    return { name, type: 'SOA', ttl: this.#ttl, data };
  }
}

function encodeResponse(
  query: DecodedPacket,
  edns: OptAnswer | undefined,
  { rcode, answers = [], authorities = [], additionals = [] }: Result,
  flags: number,
): Buffer {
  const isAuthoritative = rcode === RCODE.ok || rcode === RCODE.nxDomain;
  const echoed = (query.flags ?? 0) & (OPCODE_MASK | dns.RECURSION_DESIRED);
  const option: OptAnswer = {
    type: 'OPT',
    name: '.',
    udpPayloadSize: EDNS_BYTES_MAX,
    extendedRcode: rcode >> 4,
    ednsVersion: 0,
    flags: (edns?.flags ?? 0) & dns.DNSSEC_OK,
    flag_do: false,
    options: [],
  };
  return dns.encode({
    type: 'response',
    id: query.id,
    flags: flags | echoed | (isAuthoritative ? dns.AUTHORITATIVE_ANSWER : 0) | (rcode & 0xf),
    questions: query.questions,
    answers,
    authorities,
    additionals: edns === undefined ? additionals : [...additionals, option],
  });
}

function firstOf(answerCount: number, draw: number): number {
  return Math.floor(draw * answerCount);
}

function fitted(
  result: Result,
  encode: (part: Result, flags?: number) => Buffer,
  bytesMax: number,
): Buffer {
  const whole = encode(result);
  if (whole.length <= bytesMax) return whole;
  // Omitting additional records is not a truncation (RFC 2181 §9).
  let answers = result.answers ?? [];
  let response = encode({ ...result, additionals: [] });
  while (response.length > bytesMax && answers.length > 0) {
    answers = answers.slice(0, Math.floor((answers.length * bytesMax) / response.length));
    response = encode({ rcode: result.rcode, answers }, dns.TRUNCATED_RESPONSE);
  }
  return response;
}
