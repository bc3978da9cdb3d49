import type { Labels } from '@/common/base/metric';

/** Characters that Grafana's editor rejects in a segment, such as spaces, slashes and wildcards. */
const FOREIGN = /[^\p{L}\p{N}_:%~-]/gu;

/** Sanitises text as one name segment: `db1.example.org` becomes `db1_example_org`. */
export function asSegment(text: string): string {
  return text.replace(FOREIGN, '_') || '_';
}

/**
 * Splits a series path into Graphite segments. A label value is always one segment:
 * `diskusage./srv/my.disk.pct_used` becomes `diskusage`, `_srv_my_disk`, `pct_used`.
 */
export function segmentsOfPath(path: string, labels: Labels): string[] {
  let text = path;
  for (const label of Object.values(labels)) {
    const word = label.toLowerCase();
    if (word.includes('.')) text = text.replace(`.${word}.`, () => `.${asSegment(word)}.`);
  }
  return text.split('.').map(asSegment);
}
