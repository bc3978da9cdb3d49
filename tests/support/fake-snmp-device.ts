import { createSocket } from 'node:dgram';
import { once } from 'node:events';

/** A number is an INTEGER, a string an OCTET STRING, and a buffer any encoded value. */
export type Objects = Record<string, number | string | Buffer>;
type Binding = readonly [oid: string, value: Buffer];

export interface Exchange {
  readonly operation: 'get' | 'next' | 'bulk';
  readonly asked: readonly string[];
  /** What a correct agent would return. */
  readonly bindings: readonly Binding[];
}

/** Returns an error status, other bindings, or nothing for the correct response. */
export type Fault = (exchange: Exchange) => Reaction | Promise<Reaction>;
type Reaction = 'drop' | number | readonly Binding[] | undefined;

export const [TOO_BIG, NO_SUCH_NAME, GEN_ERR] = [1, 2, 5];
const [NO_SUCH_OBJECT, NO_SUCH_INSTANCE, END_OF_MIB, COUNTER_64] = [0x80, 0x81, 0x82, 0x46];
const OPERATIONS = { 160: 'get', 161: 'next', 165: 'bulk' } as const;

export function tagged(tag: number, ...parts: Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const size = body.length < 128 ? [body.length] : [0x82, body.length >> 8, body.length & 255];
  return Buffer.concat([Buffer.of(tag, ...size), body]);
}

function integer(value: number | bigint, tag = 2): Buffer {
  let bytes = 1;
  while (BigInt.asIntN(8 * bytes, BigInt(value)) !== BigInt(value)) bytes += 1;
  const digits = BigInt.asUintN(8 * bytes, BigInt(value)).toString(16);
  return tagged(tag, Buffer.from(digits.padStart(2 * bytes, '0'), 'hex'));
}

export const gauge = (value: number) => integer(value, 0x42);
export const counter64 = (value: number | bigint) => integer(value, COUNTER_64);

export function objectId(oid: string): Buffer {
  const septets = (arc: number, flag = 0): number[] => [
    ...(arc < 128 ? [] : septets(Math.floor(arc / 128), 128)),
    flag + (arc % 128),
  ];
  const arcs = oid.split('.').slice(2);
  return tagged(6, Buffer.of(43, ...arcs.flatMap((arc) => septets(Number(arc)))));
}

function elementsOf(bytes: Buffer): { tag: number; body: Buffer }[] {
  if (bytes.length === 0) return [];
  const extra = bytes[1] < 128 ? 0 : bytes[1] - 128;
  const end = 2 + extra + (extra === 0 ? bytes[1] : bytes.readUIntBE(2, extra));
  const first = { tag: bytes[0], body: bytes.subarray(2 + extra, end) };
  return [first, ...elementsOf(bytes.subarray(end))];
}

function oidOf(body: Buffer): string {
  const arcs = [1, 3, 0];
  for (const byte of body.subarray(1)) {
    arcs.push(128 * (arcs.pop() ?? 0) + (byte % 128));
    if (byte < 128) arcs.push(0);
  }
  return arcs.slice(0, -1).join('.');
}

const sortKey = (oid: string) => oid.replace(/\d+/g, (arc) => arc.padStart(10, '0'));

function encoded(value: Objects[string]): Buffer {
  if (typeof value === 'number') return integer(value);
  return typeof value === 'string' ? tagged(4, Buffer.from(value)) : value;
}

function responseFields(reaction: number | readonly Binding[], asked: readonly string[]): Buffer[] {
  const isError = typeof reaction === 'number';
  const returned = isError ? asked.map((oid): Binding => [oid, tagged(5)]) : reaction;
  const values = returned.map(([oid, value]) => tagged(0x30, objectId(oid), value));
  return [integer(isError ? reaction : 0), integer(Number(isError)), tagged(0x30, ...values)];
}

/** An SNMPv1 and SNMPv2c agent on loopback that accepts any community. */
export async function startFakeDevice(objects: Objects, fault: Fault = () => undefined) {
  const all = Object.entries(objects)
    .map(([oid, value]) => ({ key: sortKey(oid), binding: [oid, encoded(value)] as Binding }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));

  function find(oid: string, isExact: boolean, isVersion1: boolean): Binding {
    const wanted = sortKey(oid);
    const found = all.find(
      ({ key, binding }) =>
        (isExact ? key === wanted : key > wanted) && !(isVersion1 && binding[1][0] === COUNTER_64),
    );
    if (found !== undefined || !isExact) return found?.binding ?? [oid, tagged(END_OF_MIB)];
    const column = wanted.slice(0, -10);
    const isKnown = all.some(({ key }) => key.startsWith(column));
    return [oid, tagged(isKnown ? NO_SUCH_INSTANCE : NO_SUCH_OBJECT)];
  }

  async function respond(packet: Buffer): Promise<Buffer | undefined> {
    const [version, community, pdu] = elementsOf(elementsOf(packet)[0].body);
    const [id, , repetitions, list] = elementsOf(pdu.body);
    const [operation, isVersion1] = [OPERATIONS[pdu.tag], version.body[0] === 0];
    const asked = elementsOf(list.body).map(({ body }) => oidOf(elementsOf(body)[0].body));
    const bindings = asked.map((oid) => find(oid, operation === 'get', isVersion1));
    while (operation === 'bulk' && bindings.length < asked.length * repetitions.body[0])
      bindings.push(find(bindings[bindings.length - asked.length][0], false, false));
    const isAbsent = isVersion1 && bindings.some(([, [tag]]) => tag >= NO_SUCH_OBJECT);
    const reaction =
      (await fault({ operation, asked, bindings })) ?? (isAbsent ? NO_SUCH_NAME : bindings);
    if (reaction === 'drop') return undefined;
    const response = tagged(0xa2, tagged(2, id.body), ...responseFields(reaction, asked));
    return tagged(0x30, tagged(2, version.body), tagged(4, community.body), response);
  }

  let isOpen = true;
  const responses: Promise<Buffer | undefined>[] = [];
  const socket = createSocket('udp4', async (packet, { port, address }) => {
    responses.push(respond(packet));
    const response = await responses.at(-1);
    if (response !== undefined && isOpen) socket.send(response, port, address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${socket.address().port}`,
    async [Symbol.asyncDispose]() {
      isOpen = false;
      socket.close();
      await Promise.all(responses);
    },
  };
}
