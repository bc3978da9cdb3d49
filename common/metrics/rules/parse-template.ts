import { unquote } from '../promql/unquote';
import { TEMPLATE_FUNCTIONS } from './template-functions';

export type Operand =
  | { readonly kind: 'literal'; readonly value: unknown }
  | { readonly kind: 'function'; readonly name: string }
  /** `$labels.job`. The variable of `.Value` is `.`. */
  | { readonly kind: 'variable'; readonly name: string; readonly fields: readonly string[] }
  | { readonly kind: 'pipeline'; readonly pipeline: Pipeline; readonly fields: readonly string[] };

export interface Pipeline {
  /** Variables that receive the result. */
  readonly variables: readonly string[];
  readonly isDeclaration: boolean;
  readonly commands: readonly (readonly Operand[])[];
}

export interface Block {
  readonly kind: 'if' | 'with' | 'range';
  readonly pipeline: Pipeline;
  readonly body: Template;
  readonly otherwise: Template;
}

/** `{{ template "name" . }}` */
export interface Call {
  readonly kind: 'call';
  readonly name: string;
  readonly pipeline: Pipeline;
  /** Shared by the whole text, because a definition can follow its use. */
  readonly defined: ReadonlyMap<string, Template>;
}

export type Template = readonly (
  | string
  | Block
  | Call
  | { readonly kind: 'break' | 'continue' }
  | { readonly kind: 'action'; readonly pipeline: Pipeline }
)[];

const TEMPLATE_LENGTH_MAX = 8_192;
const DEPTH_MAX = 32;
const VARIABLES = ['$', '$labels', '$value', '$externalLabels', '$externalURL'];
const TOKEN =
  /\s*(?:(-?\}\})|\/\*.*?\*\/|("(?:[^"\\]|\\.)*"|`[^`]*`|:=|[|(,=]|\)(?:\.\w+)*|[-+]?\d[\w.]*(?:[-+]\d+)?|[\w$.]+))/sy;

/**
 * Parses the Go template syntax of alert labels and annotations.
 * Source: https://pkg.go.dev/text/template
 * @throws {Error} for invalid syntax and unknown functions or variables
 */
export function parseTemplate(text: string): Template {
  if (text.length > TEMPLATE_LENGTH_MAX) fail(`it exceeds ${TEMPLATE_LENGTH_MAX} characters`);
  const { body, end } = new TemplateParser(split(text)).list(0);
  if (end !== undefined) fail(`unexpected {{${end[0]}}}`);
  return body;
}

function fail(reason: string): never {
  throw new Error(`Invalid template: ${reason}`);
}

/** Splits into literal text and the tokens of each action. */
function split(text: string): (string | string[])[] {
  const parts: (string | string[])[] = [];
  let rest = text;
  for (let open = rest.indexOf('{{'); open >= 0; open = rest.indexOf('{{')) {
    const trims = /^-\s/.test(rest.slice(open + 2));
    const { tokens, after } = readAction(rest.slice(open + (trims ? 3 : 2)));
    parts.push(trims ? rest.slice(0, open).trimEnd() : rest.slice(0, open), tokens);
    rest = after;
  }
  return [...parts, rest].filter((part) => part.length > 0);
}

function readAction(text: string): { tokens: string[]; after: string } {
  const tokens: string[] = [];
  TOKEN.lastIndex = 0;
  for (;;) {
    const [, close, token] = TOKEN.exec(text) ?? fail(`cannot parse {{${text.slice(0, 40)}`);
    if (token !== undefined) tokens.push(token);
    if (close === undefined) continue;
    const after = text.slice(TOKEN.lastIndex);
    return { tokens, after: close.startsWith('-') ? after.trimStart() : after };
  }
}

class TemplateParser {
  readonly #parts: (string | string[])[];
  readonly #defined = new Map<string, Template>();
  readonly #variables = new Set(VARIABLES);

  constructor(parts: (string | string[])[]) {
    this.#parts = parts;
  }

  /** Reads up to the next `else` or `end`, and returns the tokens of that action too. */
  list(depth: number): { body: Template; end?: string[] } {
    const body: Template[number][] = [];
    for (let part = this.#parts.shift(); part !== undefined; part = this.#parts.shift()) {
      if (typeof part === 'string') body.push(part);
      else if (part[0] === 'end' || part[0] === 'else') return { body, end: part };
      else body.push(this.#statement(part, depth));
    }
    return { body };
  }

  #statement(tokens: string[], depth: number): Template[number] {
    const [keyword = '', quoted = '', ...rest] = tokens;
    if (/^(?:if|with|range)$/.test(keyword)) return this.#block(tokens, depth + 1);
    if (keyword === 'break' || keyword === 'continue') return { kind: keyword };
    if (!/^(?:define|block|template)$/.test(keyword))
      return { kind: 'action', pipeline: this.#action(tokens, depth) };
    const name = /^["`]/.test(quoted) ? unquote(quoted) : fail(`{{${keyword}}} needs a name`);
    const pipeline = this.#action(rest.length === 0 ? ['""'] : rest, depth);
    if (keyword !== 'template') this.#define(name, depth + 1);
    return keyword === 'define' ? '' : { kind: 'call', name, pipeline, defined: this.#defined };
  }

  #define(name: string, depth: number): void {
    const { body, end } = this.list(depth);
    if (end?.[0] !== 'end') fail(`the template ${name} has no {{end}}`);
    this.#defined.set(name, body);
  }

  #block([keyword, ...tokens]: string[], depth: number): Block {
    const head = { kind: keyword as Block['kind'], pipeline: this.#action(tokens, depth) };
    const { body, end = fail(`{{${keyword}}} has no {{end}}`) } = this.list(depth);
    if (end[0] === 'end') return { ...head, body, otherwise: [] };
    if (end[1] === 'if' || end[1] === 'with') {
      return { ...head, body, otherwise: [this.#block(end.slice(1), depth + 1)] };
    }
    const otherwise = this.list(depth);
    if (otherwise.end?.[0] !== 'end') fail('{{else}} has no {{end}}');
    return { ...head, body, otherwise: otherwise.body };
  }

  #action(tokens: string[], depth: number): Pipeline {
    const assignment = tokens.findIndex((token) => token === ':=' || token === '=');
    const head = tokens.splice(0, assignment + 1);
    const variables = head.filter((token) => token.startsWith('$'));
    const commands = this.#commands(tokens, depth);
    if (tokens.length > 0) fail(`unexpected ${tokens[0]}`);
    for (const name of variables) this.#variables.add(name);
    return { variables, isDeclaration: head.at(-1) === ':=', commands };
  }

  #commands(tokens: string[], depth: number): Operand[][] {
    if (depth > DEPTH_MAX) fail('it is nested too deeply');
    const commands: Operand[][] = [[]];
    while (tokens.length > 0 && !tokens[0]?.startsWith(')')) {
      const token = tokens.shift() as string;
      if (token === '|') commands.push([]);
      else commands.at(-1)?.push(this.#operand(token, tokens, depth));
    }
    if (commands.some(({ length }) => length === 0)) fail('a command is empty');
    return commands;
  }

  #operand(token: string, tokens: string[], depth: number): Operand {
    if (token === '(') {
      const commands = this.#commands(tokens, depth + 1);
      const fields = (tokens.shift() ?? fail('a parenthesis is not closed')).split('.').slice(1);
      const pipeline = { variables: [], isDeclaration: false, commands };
      return { kind: 'pipeline', pipeline, fields };
    }
    if (/^["`]/.test(token)) return { kind: 'literal', value: unquote(token) };
    if (token === 'true' || token === 'false') return { kind: 'literal', value: token === 'true' };
    if (!Number.isNaN(Number(token))) return { kind: 'literal', value: Number(token) };
    if (/^[$.]/.test(token)) {
      const [name = '', ...fields] = token.split('.');
      if (name !== '' && !this.#variables.has(name)) fail(`undefined variable ${name}`);
      return { kind: 'variable', name: name || '.', fields: fields.filter(Boolean) };
    }
    if (!TEMPLATE_FUNCTIONS.has(token)) fail(`unsupported function ${token}`);
    return { kind: 'function', name: token };
  }
}
