/** A collector's assessment of one disk, sensor or target, for a check with `for_each`. */
export type Finding = {
  readonly name: string;
  /** `skipped` if it cannot be assessed now. */
  readonly state: 'ok' | 'warning' | 'critical' | 'skipped';
  readonly text: string;
};

interface Problems {
  readonly failures?: readonly string[];
  readonly warnings?: readonly string[];
}

/** @param healthy the text if there are no problems */
export function findingOf(
  name: string,
  healthy: string,
  { failures = [], warnings = [] }: Problems,
): Finding {
  const text = [...failures, ...warnings].join('; ');
  if (text === '') return { name, state: 'ok', text: healthy };
  return { name, state: failures.length > 0 ? 'critical' : 'warning', text };
}

/** Three such lists and the other facts of a collector fit within its 512 KiB. */
const LIST_BYTES_MAX = 150_000;

/** The leading entries that fit into a fact: normally more than a check has items. */
export function withinBytes<Entry>(
  entries: readonly Entry[],
  bytesMax: number = LIST_BYTES_MAX,
): Entry[] {
  if (Buffer.byteLength(JSON.stringify(entries)) <= bytesMax) return [...entries];
  let sizeBytes = 0;
  return entries.filter((entry) => {
    sizeBytes += Buffer.byteLength(JSON.stringify(entry)) + 1;
    return sizeBytes <= bytesMax;
  });
}

/** If they do not all fit into a fact, healthy ones are omitted first. */
export function problemsFirst(findings: readonly Finding[]): Finding[] {
  const order = ['critical', 'warning', 'skipped', 'ok'];
  return withinBytes(findings.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state)));
}
