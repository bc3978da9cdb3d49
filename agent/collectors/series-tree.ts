import { createHash } from 'node:crypto';
import type { Labels, SeriesDescription } from '@/common/base/metric';

/**
 * A node of a collector's tree, cached across runs so that a known series costs a lookup and no
 * string building.
 */
export interface SeriesNode {
  /** Its own key, lower-case. */
  readonly key: string;
  /** `diskusage./var.pct_used` */
  readonly path: string;
  /** `diskusage.pct_used` */
  readonly metric: string;
  /** `{ mount: '/var' }` */
  readonly labels: Labels;
  readonly children: Map<string, SeriesNode>;
  /** Set if the node holds a number. */
  series?: SeriesDescription;
  seenRun: number;
}

/** The bounds of a `SeriesDescription`. */
const PATH_LENGTH_MAX = 512;
const METRIC_LENGTH_MAX = 256;
const KEY_LENGTH_MAX = 192;

export function createSeriesNode(collector: string): SeriesNode {
  const path = collector.toLowerCase();
  return { key: path, path, metric: path, labels: {}, children: new Map(), seenRun: 0 };
}

/**
 * The child `name` of `parent`, created if missing.
 * @param options `label` if the name is a device, mount or similar instead of a metric
 * @throws {Error} if the path is too long, or another key of this run differs only in case
 */
export function seriesNodeAt(
  parent: SeriesNode,
  name: string,
  options: { readonly label?: string },
  run: number,
): SeriesNode {
  const known = parent.children.get(name);
  if (known !== undefined) return known;
  const place = makePlace(parent, shorten(name), options.label);
  // Devices and mounts may differ in case alone: their labels keep them apart.
  if (options.label === undefined) rejectDuplicate(parent, place, run);
  parent.children.set(name, place);
  return place;
}

function rejectDuplicate(parent: SeriesNode, place: SeriesNode, run: number): void {
  for (const sibling of parent.children.values()) {
    if (sibling.key === place.key && sibling.seenRun === run) {
      throw new Error(`${place.path}: two keys differ only in case`);
    }
  }
}

/** Drops nodes not seen after `run`. */
export function forget(parent: SeriesNode, run: number): void {
  for (const [name, place] of parent.children) {
    if (place.seenRun <= run) parent.children.delete(name);
    else forget(place, run);
  }
}

function makePlace(parent: SeriesNode, name: string, label: string | undefined): SeriesNode {
  const key = name.toLowerCase();
  const path = `${parent.path}.${key}`;
  const metric = label === undefined ? `${parent.metric}.${key}` : parent.metric;
  if (path.length > PATH_LENGTH_MAX || metric.length > METRIC_LENGTH_MAX) {
    throw new Error(
      `${path.slice(0, 96)}…: expected a path of ${PATH_LENGTH_MAX} characters at most`,
    );
  }
  const labels = label === undefined ? parent.labels : { ...parent.labels, [label]: name };
  return { key, path, metric, labels, children: new Map(), seenRun: 0 };
}

/** Mount points of containers can be very long; a digest keeps two of them apart. */
function shorten(name: string): string {
  if (name.length <= KEY_LENGTH_MAX) return name;
  const digest = createHash('sha1').update(name).digest('hex').slice(0, 12);
  return `${name.slice(0, KEY_LENGTH_MAX - 13)}…${digest}`;
}
