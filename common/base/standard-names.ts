/** Response fields with a deprecated name, and the standard name that is sent beside it. */
const STANDARD_FIELDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    accusations: 'suspicions',
    accuser: 'reporter',
    accusers: 'suspectedBy',
    card: 'descriptor',
    claimants: 'duplicates',
    door: 'source',
    fault: 'error',
    faults: 'errors',
    heardMs: 'lastSeenMs',
    held: 'suppressed',
    hides: 'overrides',
    isTaken: 'isAccepted',
    kept: 'compliant',
    provenMs: 'reauthenticatedMs',
    standing: 'status',
    taken: 'accepted',
    talkers: 'noisiestChecks',
    teller: 'notifier',
    toldMs: 'reportedMs',
    toldTo: 'notifiedChannels',
    trouble: 'deliveryFailure',
    way: 'type',
  }),
);

/** API areas with a deprecated name. A token scope for either name covers both. */
export const STANDARD_AREAS: ReadonlyMap<string, string> = new Map([
  ['demonstration', 'demo'],
  ['past', 'history'],
]);

/** The deprecated fields in a list of members. */
export const DEPRECATED_MEMBER_FIELDS: readonly string[] = [
  '*.accusations.*.accuser',
  '*.accusations',
  '*.heardMs',
  '*.metadata.teller',
];

/** @param siblings the fields of the object that holds it */
export function standardField(field: string, siblings: object): string | undefined {
  // An incident is notified, while a node reports.
  if (field === 'toldMs' && 'openedMs' in siblings) return 'notifiedMs';
  // The keys of a count by status are values. A second name would be counted twice.
  if ('needs-you' in siblings) return undefined;
  return STANDARD_FIELDS.get(field);
}

/**
 * Copies a response, adding the standard name beside each deprecated one. Only the given paths are
 * visited, so a user's label or key of the same name is left alone.
 * @param paths such as `rows.*.standing`, inner fields first; `*` is every item or value
 */
export function withStandardNames(response: unknown, paths: readonly string[]): unknown {
  return paths.reduce((value, path) => addAt(value, path.split('.')), response);
}

function addAt(value: unknown, [step = '', ...rest]: readonly string[]): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (step === '*') {
    if (Array.isArray(value)) return value.map((item) => addAt(item, rest));
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, addAt(item, rest)]));
  }
  if (!Object.hasOwn(value, step)) return value;
  const inner: unknown = Reflect.get(value, step);
  if (rest.length > 0) return { ...value, [step]: addAt(inner, rest) };
  return { ...value, [standardField(step, value) ?? step]: inner };
}
