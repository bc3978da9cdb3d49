import type { Labels, SeriesDescription } from '@/common/base/metric';
import type { Refusal } from './refusal';

/** A sender's series name, sanitised for paths and expressions. */
export interface ReceivedName {
  /** `api.latency` */
  readonly name: string;
  /** Its tags, by name. */
  readonly labels: Labels;
  /** Unique per name and tag set: `api.latency.env=prod`. */
  readonly path: string;
}

const NAME_LENGTH_MAX = 160;
const TAGS_MAX = 10;
const TAGS_LENGTH_MAX = 240;
const TAG_NAME_LENGTH_MAX = 64;

/**
 * Sanitises a name as statsd does: whitespace becomes `_`, slashes become `-`, and other symbols
 * are removed. Leading, trailing and repeated dots are dropped.
 * @param tags name-value pairs; the last duplicate wins
 */
export function readName(
  text: string,
  tags: readonly (readonly [name: string, value: string])[],
): ReceivedName | Refusal {
  if (text.length > NAME_LENGTH_MAX || tags.length > TAGS_MAX) return 'too_long';
  const name = text
    .replace(/\s+/g, '_')
    .replaceAll('/', '-')
    .replace(/[^\w.-]/g, '')
    .replace(/\.{2,}/g, '.')
    .replace(/^\.|\.$/g, '');
  if (name === '') return 'malformed';
  if (tags.length === 0) return { name, labels: {}, path: name };
  const sorted = new Map(
    tags.map(([tag, value]) => [plain(tag).replaceAll('.', '_'), plain(value)]),
  );
  // `__proto__` cannot be assigned as an own key of a JavaScript object.
  if (sorted.has('') || sorted.has('__proto__')) return 'malformed';
  const pairs = [...sorted].sort(([left], [right]) => (left < right ? -1 : 1));
  const below = pairs.map(([tag, value]) => `${tag}=${value}`).join('.');
  const isLong = pairs.some(([tag]) => tag.length > TAG_NAME_LENGTH_MAX);
  if (isLong || below.length > TAGS_LENGTH_MAX) return 'too_long';
  return { name, labels: Object.fromEntries(pairs), path: `${name}.${below}` };
}

/**
 * Replaces invisible characters, and those that end a reference or path in an expression, with `_`.
 */
function plain(text: string): string {
  return text.trim().replace(/[\s\p{C}|{}"=;,]+/gu, '_');
}

/**
 * @param below the prefix of received series, such as `statsd.timers`
 * @param what the rest of the description; `leaf` is the name's optional last segment
 */
export function describeReceived(
  below: string,
  { name, labels, path }: ReceivedName,
  { leaf, ...what }: { leaf?: string } & Pick<SeriesDescription, 'unit' | 'kind' | 'help'>,
): SeriesDescription {
  const end = leaf === undefined ? '' : `.${leaf}`;
  return { metric: `${below}.${name}${end}`, labels, path: `${below}.${path}${end}`, ...what };
}
