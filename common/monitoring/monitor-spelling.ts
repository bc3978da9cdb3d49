import { asciiHost } from '@/common/base/ascii-host';
import { normalizeStatuses } from './probe-expectations';

/** Rewrites unambiguous spellings in a monitor or probe. The schema reports anything else. */
export function normalizeMonitor(input: unknown): unknown {
  if (typeof input !== 'object' || input === null || !('type' in input)) return input;
  const type = String(input.type).trim().toLowerCase();
  return Object.fromEntries(
    Object.entries(input).map(([key, given]) => {
      const value = normalizeStructure(key, given);
      return [
        key,
        typeof value === 'string' ? (normalizeValue(type, key, value.trim()) ?? value) : value,
      ];
    }),
  );
}

function normalizeStructure(key: string, value: unknown): unknown {
  // A YAML block ends with a line break, whereas a final space is part of the pattern.
  if (key === 'failure_pattern' && typeof value === 'string') return value.replace(/\r?\n$/, '');
  if (typeof value !== 'object' || value === null) return value;
  if (key === 'expect' && isScalarList(value)) return value.join(', ');
  if (key === 'parents') return [value].flat().flatMap(joinRef);
  if (key !== 'headers') return value;
  // YAML reads an unquoted `Name: value` as a mapping.
  return [value]
    .flat()
    .flatMap((header: unknown) =>
      typeof header === 'object' && header !== null
        ? Object.entries(header).map(([name, text]) =>
            typeof text === 'object' ? text : `${name}: ${text}`,
          )
        : [header],
    );
}

/** YAML reads `monitor: router`, with a space, as a mapping. */
function joinRef(ref: unknown): unknown {
  if (typeof ref !== 'object' || ref === null) return ref;
  return Object.entries(ref).map(([kind, name]) =>
    typeof name === 'object' ? name : `${kind}:${name}`,
  );
}

function isScalarList(value: unknown): value is (string | number)[] {
  return Array.isArray(value) && value.every((one) => ['string', 'number'].includes(typeof one));
}

function normalizeValue(type: string, key: string, text: string): unknown {
  switch (key) {
    case 'type':
      return type;
    case 'target':
      if (type === 'tcp' || type === 'tls')
        return text.replace(/^(?:tcp|tls):\/\/|\/$/gi, '').replace(/^[^:]+/, asciiHost);
      return type === 'http' ? text : asciiHost(text);
    case 'servername':
      return asciiHost(text);
    case 'expect':
      return type === 'http' ? normalizeStatuses(text) : text;
    case 'headers':
    case 'json':
      return text
        .split('\n')
        .map((line) => line.trim())
        .filter(Boolean);
    case 'method':
    case 'record':
      return text.toUpperCase();
    case 'server':
      // dig writes @ADDRESS and ADDRESS#PORT.
      return asciiHost(
        text
          .replace(/^@/, '')
          .replace(/^([\da-f]*:[\da-f:.]+)#/i, '[$1]#')
          .replace('#', ':'),
      );
    case 'tags':
    case 'nodes':
    case 'parents':
      return text
        .split(',')
        .map((name) => name.trim())
        .filter(Boolean);
    case 'max_redirects':
    case 'attempts':
    case 'probes':
    case 'quorum':
    case 'certificate_days':
      return /^\d+$/.test(text) ? Number(text) : text;
    case 'interval':
    case 'retry_interval':
    case 'timeout':
    case 'slow':
    case 'period':
    case 'grace':
      // A capital M alone could mean months.
      return /M(?![a-zA-Z])/.test(text) ? text : text.toLowerCase();
    case 'read_output':
      return text.toLowerCase();
    case 'timezone':
      return text;
    default:
      return undefined;
  }
}
