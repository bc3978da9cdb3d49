import { BoundedCache } from '@/common/base/bounded-cache';
import { messageOf } from '@/common/base/errors';
import { formatValue } from './go-format';
import {
  type Block,
  type Operand,
  type Pipeline,
  parseTemplate,
  type Template,
} from './parse-template';
import {
  fieldOf,
  isTruthy,
  TEMPLATE_FUNCTIONS,
  type TemplateContext,
  type TemplateSample,
} from './template-functions';

const OUTPUT_LENGTH_MAX = 16_384;
const STEPS_MAX = 10_000;
const PARSED = new BoundedCache<string, Template>(256);

/** Variables by name. `.` is the current value. Inner blocks share the cells of outer ones. */
type Scope = Map<string, { value: unknown }>;

/** Expands a label or annotation. As in Prometheus, an error becomes the text, so the alert still fires. */
export async function expandTemplate(
  text: string,
  sample: TemplateSample,
  context: TemplateContext,
): Promise<string> {
  if (!text.includes('{{')) return text;
  const root = { ...sample, ExternalLabels: {}, ExternalURL: context.externalUrl };
  const variables = {
    '.': root,
    $: root,
    $labels: root.Labels,
    $value: root.Value,
    $externalLabels: root.ExternalLabels,
    $externalURL: root.ExternalURL,
  };
  const scope: Scope = new Map(Object.entries(variables).map(([name, value]) => [name, { value }]));
  try {
    const template = PARSED.get(text) ?? PARSED.put(text, parseTemplate(text));
    return await new Expansion(context).list(template, scope);
  } catch (error) {
    return `<error expanding template: ${messageOf(error)}>`;
  }
}

class Expansion {
  readonly #context: TemplateContext;
  #steps = 0;
  /** Skips the rest of a loop's body. */
  #jump: 'break' | 'continue' | undefined;

  constructor(context: TemplateContext) {
    this.#context = context;
  }

  async list(template: Template, scope: Scope): Promise<string> {
    let output = '';
    for (const part of template) {
      if (this.#jump !== undefined) break;
      output = bounded(output + (typeof part === 'string' ? part : await this.#part(part, scope)));
    }
    return output;
  }

  async #part(part: Exclude<Template[number], string>, scope: Scope): Promise<string> {
    if ('body' in part) return this.#block(part, new Map(scope));
    if (!('pipeline' in part)) {
      this.#jump = part.kind;
      return '';
    }
    const value = await this.#pipeline(part.pipeline, scope);
    if (part.kind === 'action')
      return part.pipeline.variables.length === 0 ? formatValue(value) : '';
    const body = part.defined.get(part.name);
    if (body === undefined) throw new Error(`the template ${part.name} is not defined`);
    return this.list(body, new Map(scope).set('.', { value }).set('$', { value }));
  }

  async #block({ kind, pipeline, body, otherwise }: Block, scope: Scope): Promise<string> {
    const value = await this.#pipeline(pipeline, scope);
    if (!isTruthy(value)) return this.list(otherwise, scope);
    if (kind === 'if') return this.list(body, scope);
    if (kind === 'with') return this.list(body, scope.set('.', { value }));
    const items: [unknown, unknown][] = Array.isArray(value)
      ? [...value.entries()]
      : Object.entries(Object(value)).sort(([a], [b]) => (a < b ? -1 : 1));
    const [itemName = '.', keyName] = [...pipeline.variables].reverse();
    let output = '';
    for (const [key, item] of items) {
      scope.set('.', { value: item }).set(itemName, { value: item });
      if (keyName !== undefined) scope.set(keyName, { value: key });
      output = bounded(output + (await this.list(body, scope)));
      const jump = this.#jump;
      this.#jump = undefined;
      if (jump === 'break') break;
    }
    return output;
  }

  async #pipeline(
    { commands, variables, isDeclaration }: Pipeline,
    scope: Scope,
  ): Promise<unknown> {
    let piped: unknown[] = [];
    for (const [first, ...others] of commands) {
      const values: unknown[] = [];
      for (const operand of others) values.push(await this.#operand(operand, [], scope));
      piped = [await this.#operand(first as Operand, [...values, ...piped], scope)];
    }
    const [value] = piped;
    for (const name of variables) {
      const cell = isDeclaration ? undefined : scope.get(name);
      if (cell === undefined) scope.set(name, { value });
      else cell.value = value;
    }
    return value;
  }

  async #operand(operand: Operand, values: readonly unknown[], scope: Scope): Promise<unknown> {
    if (++this.#steps > STEPS_MAX) throw new Error(`more than ${STEPS_MAX} operations`);
    if (operand.kind === 'function') {
      const result = await TEMPLATE_FUNCTIONS.get(operand.name)?.(values, this.#context);
      return typeof result === 'string' ? bounded(result) : result;
    }
    if (values.length > 0) throw new Error('only functions take arguments');
    if (operand.kind === 'literal') return operand.value;
    const base =
      operand.kind === 'variable'
        ? scope.get(operand.name)?.value
        : await this.#pipeline(operand.pipeline, scope);
    return operand.fields.reduce(fieldOf, base);
  }
}

function bounded(text: string): string {
  if (text.length <= OUTPUT_LENGTH_MAX) return text;
  throw new Error(`the output exceeds ${OUTPUT_LENGTH_MAX} characters`);
}
