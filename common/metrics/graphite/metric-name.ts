import type { Labels } from '@/common/base/metric';

/** What Grafana's editor takes as a part of a word; spaces, slashes and wildcards are not. */
const FOREIGN = /[^\p{L}\p{N}_:%~-]/gu;

/** A text as one word of a metric's name: `db1.example.org` is `db1_example_org`. */
export function asSegment(text: string): string {
  return text.replace(FOREIGN, '_') || '_';
}

/**
 * A series' path as Graphite's words. What a label says is one word, whatever dots it has:
 * `diskusage./srv/my.disk.pct_used` is `diskusage`, `_srv_my_disk`, `pct_used`.
 */
export function segmentsOfPath(path: string, labels: Labels): string[] {
  let text = path;
  for (const label of Object.values(labels)) {
    const word = label.toLowerCase();
    if (word.includes('.')) text = text.replace(`.${word}.`, () => `.${asSegment(word)}.`);
  }
  return text.split('.').map(asSegment);
}
