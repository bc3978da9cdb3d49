import { CHECK_STATES } from '@/common/base/check-state';
import { type MemberMetadata, memberMetadata, NOTIFIER_STATES } from '@/common/fleet/member';
import { type ByteReader, Malformed } from './byte-reader';
import type { ByteWriter } from './byte-writer';

const IS_RELAY = 1;
const CAN_RELAY = 2;
/** Two bits. */
const NOTIFIER = 4;
const REACHES_SERVER = 16;

/** Writes the signed metadata fields in order. */
export function writeMetadata(out: ByteWriter, card: MemberMetadata): void {
  out.id(card.id);
  out.varint(card.incarnation);
  out.moment(card.bootEpochMs);
  out.text(card.name);
  out.text(card.hostname);
  out.list(card.addresses, (address) => out.text(address));
  out.text(card.zone);
  out.list(card.groups, (group) => out.text(group));
  out.varint(card.groupsLeftOut);
  out.byte(flagsByte(card));
  out.list(card.roles, (role) => out.text(role));
  out.list(CHECK_STATES, (state) => out.varint(card.checks[state]));
  out.text(card.agentVersion);
  out.byte(card.protocol[0]);
  out.byte(card.protocol[1]);
}

/** Reads the known fields. Trailing fields of newer agents remain part of the signed bytes. */
export function readMetadata(from: ByteReader): MemberMetadata {
  const card = {
    id: from.id(),
    incarnation: from.varint(),
    bootEpochMs: from.moment(),
    name: from.text(128),
    hostname: from.text(255),
    addresses: from.list(4, 4, () => from.text(64)),
    zone: from.text(64),
    groups: from.list(256, 2, () => from.text(128)),
    groupsLeftOut: from.varint(),
    ...flagsOf(from.byte()),
    roles: from.list(64, 2, () => from.text(200)),
    checks: checksOf(from.list(255, 1, () => from.varint())),
    agentVersion: from.text(64),
    protocol: [from.byte(), from.byte()],
  };
  const read = memberMetadata.safeParse(card);
  if (!read.success) throw new Malformed('invalid member metadata');
  return read.data;
}

type Flags = Pick<MemberMetadata, 'isRelay' | 'canRelay' | 'teller' | 'reachesServer'>;

function flagsByte({ isRelay, canRelay, reachesServer, teller }: Flags): number {
  const relay = (isRelay ? IS_RELAY : 0) + (canRelay ? CAN_RELAY : 0);
  const way = reachesServer ? REACHES_SERVER : 0;
  return relay + way + NOTIFIER * NOTIFIER_STATES.indexOf(teller);
}

/** Ignores bits defined by newer agents. */
function flagsOf(byte: number): Flags {
  return {
    isRelay: (byte & IS_RELAY) !== 0,
    canRelay: (byte & CAN_RELAY) !== 0,
    reachesServer: (byte & REACHES_SERVER) !== 0,
    teller: NOTIFIER_STATES[Math.floor(byte / NOTIFIER) % 4] ?? 'none',
  };
}

/** By position. Extra states from newer agents are ignored, and missing ones count as 0. */
function checksOf(counts: readonly number[]): Record<string, number> {
  return Object.fromEntries(CHECK_STATES.map((state, place) => [state, counts[place] ?? 0]));
}
