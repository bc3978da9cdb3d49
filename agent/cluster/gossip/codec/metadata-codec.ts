import { CHECK_STATES } from '@/common/base/check-state';
import { type MemberMetadata, memberMetadata, NOTIFIER_STATES } from '@/common/fleet/member';
import { type ByteReader, Malformed } from './byte-reader';
import type { ByteWriter } from './byte-writer';
import { readServiceFields, writeServiceFields } from './service-codec';

const IS_RELAY = 1;
const CAN_RELAY = 2;
/** Two bits. */
const NOTIFIER = 4;
const REACHES_SERVER = 16;

/** Writes the signed metadata fields in order. */
export function writeMetadata(out: ByteWriter, metadata: MemberMetadata): void {
  out.id(metadata.id);
  out.varint(metadata.incarnation);
  out.moment(metadata.bootEpochMs);
  out.text(metadata.name);
  out.text(metadata.hostname);
  out.list(metadata.addresses, (address) => out.text(address));
  out.text(metadata.zone);
  out.list(metadata.groups, (group) => out.text(group));
  out.varint(metadata.groupsLeftOut);
  out.byte(flagsByte(metadata));
  out.list(metadata.roles, (role) => out.text(role));
  out.list(CHECK_STATES, (state) => out.varint(metadata.checks[state]));
  out.text(metadata.agentVersion);
  out.byte(metadata.protocol[0]);
  out.byte(metadata.protocol[1]);
  writeServiceFields(out, metadata);
}

/** Reads the known fields. Trailing fields of newer agents remain part of the signed bytes. */
export function readMetadata(from: ByteReader): MemberMetadata {
  const metadata = {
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
    ...readServiceFields(from),
  };
  const read = memberMetadata.safeParse(metadata);
  if (!read.success) throw new Malformed('invalid member metadata');
  return read.data;
}

type Flags = Pick<MemberMetadata, 'isRelay' | 'canRelay' | 'teller' | 'reachesServer'>;

function flagsByte({ isRelay, canRelay, reachesServer, teller }: Flags): number {
  const relay = (isRelay ? IS_RELAY : 0) + (canRelay ? CAN_RELAY : 0);
  const serverFlag = reachesServer ? REACHES_SERVER : 0;
  return relay + serverFlag + NOTIFIER * NOTIFIER_STATES.indexOf(teller);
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
