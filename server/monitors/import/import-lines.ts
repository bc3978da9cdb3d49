import { CsvError, parse } from 'csv-parse/sync';
import { asciiHost } from '@/common/base/ascii-host';
import { messageOf } from '@/common/base/errors';
import { splitTarget } from '@/common/base/target-line';
import { splitAddress } from '@/common/monitoring/probe-fields';
import { fieldsOfOptions, type ProbeOption } from '@/common/monitoring/probe-options';
import { MONITOR_TYPES } from '@/common/monitoring/probe-types';

export interface ImportLine {
  readonly line: number;
  /**
   * The keys of a monitor file.
   * @throws {Error} if the line is malformed
   */
  readonly fields: () => Record<string, unknown>;
}

const CSV_HEADER = /^(?=[\w\s",;()-]+$)(?:.*[,;\t])? *"?(?:target|url|host|type)"? *(?:[,;\t]|$)/i;
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['url', 'target'],
  ['host', 'target'],
  ['name', 'title'],
  ['tag', 'tags'],
]);

/** Splits pasted text: CSV with a header row, or one `[type] target option=value …` per line. */
export function importLines(pasted: string): ImportLine[] {
  // Files written for Excel may start with `sep=;`.
  const text = pasted.replace(/^\uFEFF?(?:"?sep=[,;\t]"?$)?/im, '').replace(/\r\n?/g, '\n');
  const lines = text
    .split('\n')
    .map((content, index) => ({ content: content.trim(), line: index + 1 }))
    .filter(({ content }) => content !== '' && !content.startsWith('#'));
  const [first] = lines;
  if (first !== undefined && CSV_HEADER.test(first.content.slice(0, 1_000)))
    return csvLines(text, first);
  const header = lines
    .slice(0, 10)
    .find(({ content }) => /[,;\t]/.test(content) && CSV_HEADER.test(content.slice(0, 1_000)));
  if (first !== undefined && header !== undefined) {
    const fields = (): never => {
      throw new Error(`the header row must come first; remove the lines above line ${header.line}`);
    };
    return [{ line: first.line, fields }];
  }
  return lines.map(({ content, line }) => ({ line, fields: () => lineFields(content) }));
}

function lineFields(content: string): Record<string, unknown> {
  const [first = ''] = content.split(/\s/);
  const type = MONITOR_TYPES.find(({ value }) => value === first.toLowerCase())?.value;
  const rest = content.slice(type === undefined ? 0 : first.length).trim();
  // Quotes inside a URL are part of it.
  const [written = '', double, single, bare] =
    type === 'heartbeat' ? [] : (/^(?:"([^"]*)"(?!\S)|'([^']*)'(?!\S)|(\S+))/.exec(rest) ?? []);
  const target = double ?? single ?? bare;
  if (bare !== undefined) requireOneTarget(bare);
  const words = splitTarget(rest.slice(written.length));
  const options = words.map((word): ProbeOption => {
    const [, name, value = ''] = /^(\w+)=(.*)$/.exec(word) ?? [];
    if (name === undefined)
      throw new Error('expected one target, then options such as name="Shop front"');
    return [name, value];
  });
  return fieldsOf(target === undefined ? options : [['target', target], ...options], type);
}

/** Commas and semicolons are valid in a path or query, but not where they would separate cells. */
function requireOneTarget(target: string): void {
  // A parameter may be a list of URLs.
  const outer = target.replace(/[?&][^&=]*=https?:[^&]*/gi, '');
  const [address = ''] = outer.replace(/^\w+:\/\//, '').split(/[/?#]/);
  if (/[,;]/.test(address) || /[,;](?:$|"|https?:)|\/[,;][^/=?]*$/i.test(outer))
    throw new Error(
      'expected one target per line; CSV needs a header row such as name,url. If this is one URL, put it in quotes',
    );
}

function csvLines(text: string, header: { content: string; line: number }): ImportLine[] {
  const records: { cells: string[]; line: number }[] = [];
  try {
    parse(text, {
      delimiter: /[,;\t]/.exec(header.content)?.[0] ?? '\t',
      from_line: header.line,
      relax_column_count: true,
      relax_quotes: true,
      trim: !header.content.includes('\t'),
      on_record(cells: string[], { lines }) {
        const line = lines - cells.join('').split('\n').length + 1;
        if (cells.join('').trim() !== '' && !(cells.length === 1 && cells[0]?.startsWith('#')))
          records.push({ cells, line });
        return null;
      },
    });
  } catch (error) {
    const fields = (): never => {
      throw new Error(
        error instanceof CsvError ? 'invalid CSV: check the quotes' : messageOf(error),
      );
    };
    return [{ line: (records.at(-1)?.line ?? 0) + 1, fields }];
  }
  const columns = records.shift()?.cells.map((cell) => cell.trim().replaceAll(' ', '_')) ?? [];
  return records.map(({ cells, line }) => ({
    line,
    fields() {
      if (cells.slice(columns.length).some(Boolean))
        throw new Error(
          `expected ${columns.length} columns, found ${cells.length}; quote a value that contains the separator`,
        );
      if (columns.length === 1 && !text.includes(`"${cells[0]}"`)) requireOneTarget(cells[0] ?? '');
      return fieldsOf(
        columns
          .map((name, index): ProbeOption => [name, cells[index]?.trim() ?? ''])
          .filter(([, value]) => value !== ''),
      );
    },
  }));
}

function fieldsOf(written: readonly ProbeOption[], given?: string): Record<string, unknown> {
  const options = written.map(
    ([name, value]): ProbeOption => [ALIASES.get(name.toLowerCase()) ?? name.toLowerCase(), value],
  );
  const typeOption = options.find(([name]) => name === 'type');
  if (typeOption !== undefined && given !== undefined && given !== 'dns')
    throw new Error('the type is given twice');
  const target = options.find(([name]) => name === 'target')?.[1] ?? '';
  const type = given ?? typeOption?.[1].toLowerCase() ?? typeOfTarget(target);
  const fields = fieldsOfOptions(
    type,
    options.filter((option) => given !== undefined || option !== typeOption),
  );
  return type === 'http' && target !== '' && !/^[^/?]*:\/|^https?\b[:/]/i.test(target)
    ? { ...fields, target: `https://${target}` }
    : fields;
}

function typeOfTarget(target: string): string {
  const scheme = /^(tcp|tls):\/\//i.exec(target)?.[1];
  if (scheme !== undefined) return scheme.toLowerCase();
  if (splitAddress(target.replace(/^[^:]+/, asciiHost)) !== undefined) return 'tcp';
  if (/^(?:[\d.]+|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i.test(asciiHost(target))) return 'ping';
  if (/[./]/.test(target)) return 'http';
  throw new Error(
    'expected a URL, host:port or IP address, or a type before the target, such as ping gateway',
  );
}
