/** Something that a definition reads, and that an edit on the server can change. */
export interface Input {
  readonly kind: InputKind;
  /** A final `*` stands for any text. Parameters, checks and rules are named with their pack. */
  readonly name: string;
  /** It is read from other members too, which may be in any zone. */
  readonly ofMembers?: boolean;
}

const LABELS = {
  'assigned-group': ['the group', 'a computed group name, which can be any group'],
  'detected-group': ['the group', 'a computed group name, which can be any group'],
  name: ['the node name', 'node names'],
  zone: ['the zone', 'the zone of a node'],
  members: ['', 'the members of the cluster'],
  gossip: ['', "the zone's keys and events"],
  leader: ['', "the zone's Raft leader"],
  parameter: ['the parameter', 'all parameters'],
  collector: ['the collector', 'all collectors'],
  service: ['the service', 'a computed service name, which can be any service'],
  check: ['the check', 'all checks'],
  rules: ['the rule', 'the status of other rules'],
} as const;

export type InputKind = keyof typeof LABELS;

export const ANY = '*';

export function groupInputs(name: string): Input[] {
  return [
    { kind: 'assigned-group', name },
    { kind: 'detected-group', name },
  ];
}

/** Ignores case, as overrides and secrets do. */
export function canBeSame(one: string, other: string): boolean {
  const covers = (pattern: string, name: string): boolean =>
    pattern.endsWith(ANY) ? name.startsWith(pattern.slice(0, -1)) : pattern === name;
  const [left, right] = [one.toLowerCase(), other.toLowerCase()];
  return covers(left, right) || covers(right, left);
}

/** Such as `the group web`. */
export function inputLabel({ kind, name }: Input): string {
  const [named, any] = LABELS[kind];
  return name === ANY ? any : `${named} ${name}`;
}
