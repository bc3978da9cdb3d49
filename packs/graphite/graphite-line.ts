import { type ReceivedName, readName } from '@/agent/collectors/listener/received-name';
import type { Refusal } from '@/agent/collectors/listener/refusal';

export interface GraphiteLine {
  readonly name: ReceivedName;
  readonly value: number;
  /** Seconds since the epoch; `undefined` means now. */
  readonly atSeconds: number | undefined;
}

const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;

/** Parses carbon's `name;tag=value 42.5 1700000000`. A missing timestamp or -1 means now. */
export function readGraphiteLine(line: string): GraphiteLine | Refusal {
  const [path = '', valueText = '', time = '-1', ...more] = line.split(/\s+/);
  const value = numberOf(valueText);
  const atSeconds = numberOf(time);
  if (more.length > 0 || value === undefined || atSeconds === undefined) return 'malformed';
  const [own = '', ...tags] = path.split(';');
  if (tags.some((tag) => !tag.includes('='))) return 'malformed';
  const name = readName(own, tags.map(pair));
  if (typeof name === 'string') return name;
  return { name, value, atSeconds: atSeconds === -1 ? undefined : atSeconds };
}

function pair(tag: string): readonly [name: string, value: string] {
  const at = tag.indexOf('=');
  return [tag.slice(0, at), tag.slice(at + 1)];
}

function numberOf(text: string): number | undefined {
  const number = NUMBER.test(text) ? Number(text) : Number.NaN;
  return Number.isFinite(number) ? number : undefined;
}
