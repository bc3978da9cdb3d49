import { asciiHost } from '@/common/base/ascii-host';
import { normalizeStatuses } from './probe-expectations';

/** Rewrites unambiguous spellings in a monitor definition. The schema reports anything else. */
export function normalizeMonitor(input: unknown): unknown {
  if (typeof input !== 'object' || input === null || !('type' in input)) return input;
  const type = String(input.type).trim().toLowerCase();
  return Object.fromEntries(
    Object.entries(input).map(([key, given]) => {
      const value: unknown = key === 'expect' && isScalarList(given) ? given.join(', ') : given;
      return [
        key,
        typeof value === 'string' ? (normalizeValue(type, key, value.trim()) ?? value) : value,
      ];
    }),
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
      if (type === 'tcp') return text.replace(/^tcp:\/\/|\/$/gi, '').replace(/^[^:]+/, asciiHost);
      return type === 'http' ? text : asciiHost(text);
    case 'expect':
      return type === 'http' ? normalizeStatuses(text) : text;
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
    case 'nodes':
      return text
        .split(',')
        .map((name) => name.trim())
        .filter(Boolean);
    case 'attempts':
    case 'probes':
    case 'quorum':
    case 'certificate_days':
      return /^\d+$/.test(text) ? Number(text) : text;
    case 'interval':
    case 'timeout':
    case 'period':
    case 'grace':
      // A capital M alone could mean months.
      return /M(?![a-zA-Z])/.test(text) ? text : text.toLowerCase();
    case 'timezone':
      return text;
    default:
      return undefined;
  }
}
