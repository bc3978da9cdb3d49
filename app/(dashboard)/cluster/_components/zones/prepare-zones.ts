import type { StatusKind } from '@/app/_components/ui/status';
import { formatPlural } from '@/common/base/format';
import type { ZoneRow } from '@/common/fleet/zone';
import { ZoneTree } from '@/common/fleet/zone-tree';

export interface ZoneLine {
  readonly zone: ZoneRow;
  /** 0 at the top level. */
  readonly depth: number;
}

/** Zones in tree order. */
export function linesOf(zones: readonly ZoneRow[]): readonly ZoneLine[] {
  const tree = new ZoneTree(zones);
  const byName = new Map(zones.map((zone) => [zone.name, zone]));
  const lines = (name: string, depth: number): ZoneLine[] => {
    const zone = byName.get(name);
    const below = tree.childrenOf(name).flatMap((child) => lines(child, depth + 1));
    return zone === undefined ? below : [{ zone, depth }, ...below];
  };
  return zones
    .filter(({ name }) => tree.parentOf(name) === null)
    .flatMap(({ name }) => lines(name, 0));
}

/** Valid parents: all zones except this one and its descendants. */
export function parentsFor(zones: readonly ZoneRow[], name: string): readonly string[] {
  const below = new ZoneTree(zones).below(name);
  return zones.map((zone) => zone.name).filter((each) => each !== name && !below.includes(each));
}

export interface GossipText {
  readonly kind: StatusKind;
  readonly word: string;
  /** The pending step or error; empty if none. */
  readonly note: string;
}

/** A zone's gossip status. */
export function gossipText({ hasGossip, change, fault }: ZoneRow): GossipText {
  if (fault !== '') return { kind: 'critical', word: 'Keys missing', note: fault };
  if (!hasGossip) return { kind: 'revoked', word: 'Off', note: '' };
  if (change === null) return { kind: 'ok', word: 'On', note: '' };
  const word = change.step === 'install' ? 'Distributing new key' : 'Retiring old key';
  const all = change.confirmed + change.awaited;
  const names = change.awaitedNodes.map(({ name }) => name);
  const others = change.awaited - names.length;
  const awaited = others > 0 ? [...names, `${others} more`] : names;
  const confirmed = `${change.confirmed} of ${formatPlural(all, 'node')} confirmed`;
  const note =
    awaited.length === 0 ? confirmed : `${confirmed}; waiting for: ${awaited.join(', ')}`;
  return { kind: 'pending', word, note };
}

const NAME = /^[a-z0-9][a-z0-9_.:-]{0,63}$/;

export function zoneNameError(name: string): string | undefined {
  if (NAME.test(name.trim())) return undefined;
  return 'Use up to 64 lowercase letters, digits and . _ : - and start with a letter or digit.';
}
