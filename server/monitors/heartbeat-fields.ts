import { parseJson } from '@/common/base/json';

export interface HeartbeatBody {
  readonly text: string;
  readonly isTruncated: boolean;
}

/** `entry`: of an object in a top-level list. `nested`: of an object within an object. */
export type Field = readonly [name: string, value: string, place?: 'entry' | 'nested'];

const DEPTH_MAX = 4;

/** The fields of a JSON or form body. Undefined for other text. */
export function bodyFields({ text }: HeartbeatBody): Field[] | undefined {
  const body = text.trim();
  const fields = structuredFields(body);
  const reports = fields?.map(([, value]) => value) ?? [body];
  const duplicati = reports.filter((report) =>
    /^(?:Duplicati \w+ report|[ \t]*ParsedResult: )/m.test(report),
  );
  if (duplicati.length > 0) return [...duplicati.flatMap(duplicatiFields), ...(fields ?? [])];
  return fields;
}

/** Whether the field holds a message. */
export function isText([name, value]: Field): boolean {
  return /^(?:error|msg|message|text|content)$/.test(name) && value !== '';
}

export function formFields(text: string): Field[] {
  return Array.from(new URLSearchParams(text), ([name, value]) => fieldOf(name, value));
}

function structuredFields(body: string): Field[] | undefined {
  if (/^'?(?:\[\s*)?\{/.test(body)) return jsonFields(body);
  if (/^--[^\n]*\r\nContent-/i.test(body))
    return pairs(body, /; name="?([\w-]+)"?\r\n(?:[^\r\n]+\r\n){0,3}\r\n([^\r]*)/g);
  const isForm = /^[\w%.[\]-]+=/.test(body) && !/^[^&]*\s|\n/.test(body);
  return isForm ? formFields(body) : undefined;
}

/** Duplicati's text report has a `ParsedResult` line, or a `Failed` line after an exception. */
function duplicatiFields(report: string): Field[] {
  const [line] = /^[ \t]*ParsedResult: (?:Error|Fatal)\b|^Failed: .*/m.exec(report) ?? [];
  if (line === undefined) return [['result', 'success']];
  return [
    ['result', 'failure'],
    ['message', line],
  ];
}

function jsonFields(body: string): Field[] {
  const document = parseJson(body);
  // Shell scripts often fail to quote a message, and cmd.exe removes the quotes.
  if (document === undefined) {
    const found = pairs(
      body,
      /[{,]\s*\\?["']?([\w-]+)\\?["']?\s*:\s*\\?["']?(?=([^"'\\,}]{0,200}))/g,
    );
    return /^'?\[/.test(body) ? found.map(([name, value]) => [name, value, 'entry']) : found;
  }
  if (Array.isArray(document)) return document.flatMap((entry) => objectFields(entry, 0, 'entry'));
  // Alertmanager's watchdog alert is a heartbeat whose status is "firing".
  return Object.hasOwn(Object(document), 'alerts') ? [] : objectFields(document, 0);
}

function objectFields(object: unknown, depth: number, place?: Field[2]): Field[] {
  if (typeof object !== 'object' || object === null || depth > DEPTH_MAX) return [];
  return Object.entries(object).flatMap(([key, value]): Field[] => {
    const [name, text] = fieldOf(key, typeof value === 'string' ? value : JSON.stringify(value));
    const field: Field = place === undefined ? [name, text] : [name, text, place];
    return [field, ...objectFields(value, depth + 1, 'nested')];
  });
}

function pairs(text: string, pattern: RegExp): Field[] {
  return Array.from(text.matchAll(pattern), ([, name = '', value = '']) => fieldOf(name, value));
}

/** `Exit-Code`, `exit_code` and `exitCode[]` are one name. */
function fieldOf(name: string, value: string): Field {
  return [name.toLowerCase().replace(/\[.*|[^a-z]/gs, ''), value.trim()];
}
