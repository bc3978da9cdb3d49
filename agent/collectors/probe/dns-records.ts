import { asciiHost } from '@/common/base/ascii-host';
import { parseUrl } from '@/common/base/parse-url';
import type { DnsRecordType } from '@/common/monitoring/probe-definition';

const QUOTED = /"((?:\\.|[^"\\])*)"/g;

/** A record from the resolver: `10 mail.example` for MX, `0 5 443 shop.example` for SRV. */
export function recordText(record: unknown): string {
  // The resolver returns one character per byte.
  if (Array.isArray(record)) return Buffer.from(record.join(''), 'latin1').toString();
  if (typeof record !== 'object' || record === null) return String(record).toLowerCase();
  const { critical, type: _type, ...fields } = record as Record<string, unknown>;
  if (critical !== undefined) {
    const [tag, value] = Object.entries(fields)[0] ?? [];
    return `${critical} ${tag} "${value}"`;
  }
  const { exchange, priority, weight, port, name } = fields;
  const words =
    exchange === undefined ? [priority, weight, port, name || '.'] : [priority, exchange || '.'];
  return words.join(' ').toLowerCase();
}

/** The expected records that no answer matches. They may be in zone file format (RFC 1035 §5.1). */
export function missingRecords(
  type: DnsRecordType,
  expected: readonly string[],
  answers: readonly string[],
): string[] {
  const ownerAndType = new RegExp(`^[^\\s"]+\\s+(?:(?:\\d\\w*|IN)\\s+){0,2}${type}\\s+`, 'i');
  const dataOf = (record: string) => record.replace(ownerAndType, '');
  if (type === 'TXT') {
    return withoutUnquoted(expected, answers).filter(
      (one) => !answers.includes(unquote(dataOf(one))),
    );
  }
  const actual = answers.map((answer) => canonical(type, answer));
  const hosts = type === 'MX' || type === 'SRV' ? actual.map((one) => one.split(' ').at(-1)) : [];
  return expected.filter((one) => ![...actual, ...hosts].includes(canonical(type, dataOf(one))));
}

/** An unquoted text with commas, such as a DMARC policy, arrives as consecutive entries. */
function withoutUnquoted(expected: readonly string[], answers: readonly string[]): string[] {
  const matched = new Set<number>();
  for (const answer of answers) {
    const parts = answer.split(',').map((part) => part.trim());
    for (const start of expected.keys()) {
      if (!parts.every((part, index) => part === expected[start + index])) continue;
      for (const index of parts.keys()) matched.add(start + index);
    }
  }
  return expected.filter((_, index) => !matched.has(index));
}

function unquote(text: string): string {
  if (/[^\s()]/.test(text.replace(QUOTED, ''))) return text;
  const joined = [...text.matchAll(QUOTED)].map(([, inner]) => inner).join('');
  const bytes = Buffer.from(joined)
    .toString('latin1')
    .replace(/\\(\d{3}|.)/g, (_, code: string) =>
      code.length === 3 ? String.fromCharCode(Number(code)) : code,
    );
  return Buffer.from(bytes, 'latin1').toString();
}

function canonical(type: DnsRecordType, data: string): string {
  if (type === 'AAAA') {
    const url = `http://[${asciiHost(data)}]`;
    return parseUrl(url)?.hostname ?? data;
  }
  return data
    .replaceAll('"', '')
    .split(/\s+/)
    .map((word) =>
      asciiHost(word)
        .toLowerCase()
        .replace(/\.$|^0+(?=\d+$)/, ''),
    )
    .join(' ');
}
