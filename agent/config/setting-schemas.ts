import { z } from 'zod';
import { DURATION_FORM, parseConfiguredDuration } from '@/common/base/duration';
import { isUrl } from '@/common/base/parse-url';
import { coerceBoolean } from '@/common/base/typed-values';
import { GROUP_NAME_FORM, isGroupName } from '@/common/expression/group-set/group-set';
import { memberId, zoneName } from '@/common/fleet/member';

/**
 * Builds a setting schema for any source: files give numbers and booleans, the environment and
 * flags give strings. Errors state the expected and the actual value.
 */
export function setting<Value>(expected: string, read: (value: unknown) => Value | undefined) {
  return z.unknown().transform((value, context): Value => {
    const known = read(value);
    if (known !== undefined) return known;
    context.addIssue({ code: 'custom', message: `expected ${expected}, found ${found(value)}` });
    return z.NEVER;
  });
}

export function text(expected: string) {
  return setting(expected, (value) => (typeof value === 'string' ? value.trim() : undefined));
}

export function oneOf<const Choice extends string>(choices: readonly Choice[]) {
  return setting(`one of ${choices.join(', ')}`, (value) =>
    choices.find((choice) => choice === value),
  );
}

const GROUPS_MAX = 64;

/** A list in a file; comma-separated in flags and the environment. */
export const groups = setting(`at most ${GROUPS_MAX} group names, ${GROUP_NAME_FORM}`, (value) => {
  const words = typeof value === 'string' ? value.split(',').map((word) => word.trim()) : value;
  if (words === null || value === '') return [];
  if (!Array.isArray(words) || words.length > GROUPS_MAX) return undefined;
  return words.every(isGroup) ? [...new Set(words)] : undefined;
});

/** Same syntax as a group name. */
export const zone = setting(
  'a zone name of at most 64 characters: lower-case letters, digits, and . _ : - after the first',
  (value) => zoneName.safeParse(value).data,
);

const NODES_MAX = 256;

/** A list in a file; comma-separated elsewhere. */
export const nodeIds = setting(
  `at most ${NODES_MAX} node IDs, as shown by "opsbro agent info"`,
  (value) => {
    const words = typeof value === 'string' ? value.split(',').map((word) => word.trim()) : value;
    return z.array(memberId).max(NODES_MAX).safeParse(words).data;
  },
);

function isGroup(word: unknown): word is string {
  return typeof word === 'string' && isGroupName(word);
}

/** `yes` and `no` are strings in YAML 1.2, but users still write them. */
export const yesOrNo = setting('true or false', (value) => {
  if (value === '1' || value === '0') return value === '1';
  const flag = coerceBoolean(value);
  return typeof flag === 'boolean' ? flag : undefined;
});

export function duration({ minMs, maxMs }: { readonly minMs: number; readonly maxMs: number }) {
  return setting(`${DURATION_FORM}, from ${short(minMs)} to ${short(maxMs)}`, (value) => {
    const ms = parseConfiguredDuration(value);
    return ms !== undefined && ms >= minMs && ms <= maxMs ? ms : undefined;
  });
}

const SIZE_UNITS = { B: 1, kB: 1e3, MB: 1e6, GB: 1e9, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };

export function size({ minBytes }: { readonly minBytes: number }) {
  return setting(`a size such as 64MiB, at least ${minBytes / 1e6}MB`, (value) => {
    const [, amount, unit] = /^(\d{1,9}(?:\.\d+)?)\s*([kKMG]?i?B)$/.exec(String(value)) ?? [];
    const factor = SIZE_UNITS[unit as keyof typeof SIZE_UNITS];
    const bytes = typeof value === 'number' ? value : Math.floor(Number(amount) * factor);
    return Number.isSafeInteger(bytes) && bytes >= minBytes ? bytes : undefined;
  });
}

/** `ws://` is allowed only on loopback, so network traffic always uses `wss://`. */
export const serverAddress = setting(
  'empty, or a server URL such as wss://opsbro.example.org (plain ws:// or http:// only for localhost)',
  (value) => {
    if (typeof value !== 'string') return undefined;
    return value.trim() === '' ? '' : socketAddress(value.trim());
  },
);

function socketAddress(text: string): string | undefined {
  if (!isUrl(text)) return undefined;
  const url = new URL(text.replace(/^http(s?):/, 'ws$1:'));
  if (url.username !== '' || url.search !== '' || url.hash !== '') return undefined;
  if (url.protocol === 'wss:' || (url.protocol === 'ws:' && isLoopback(url.hostname))) {
    return url.href.replace(/\/$/, '');
  }
  return undefined;
}

function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127(?:\.\d+){3}$/.test(hostname);
}

function found(value: unknown): string {
  const json = JSON.stringify(value) ?? String(value);
  return json.length > 80 ? `${json.slice(0, 80)}…` : json;
}

function short(ms: number): string {
  return ms % 86_400_000 === 0 ? `${ms / 86_400_000}d` : `${ms / 1_000}s`;
}
