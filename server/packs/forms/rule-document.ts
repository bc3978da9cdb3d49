import { type Document, isAlias, isMap, isNode, isSeq, LineCounter, visit } from 'yaml';
import { AppError } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import {
  type ComplianceDefinition,
  type RuleDefinition,
  readCompliance,
} from '@/common/compliance/read-compliance';
import type { EnteredRule, RuleSource, RuleTypeForm } from '@/common/packs/rule-form';
import { commandsValue, fieldText, fieldValue } from './rule-field-text';
import { setKeepingComments } from './set-keeping-comments';

const GROUP_CONDITION = /^is_in_group\('([^'\\]+)'\)$/;

type Keys = readonly unknown[];

/** One rule in the text of its file. Edits keep the comments, and every key that they do not change. */
export class RuleDocument {
  readonly file: ComplianceDefinition;
  readonly #rule: RuleDefinition;
  readonly #text: string;
  readonly #document: Document;
  readonly #lines = new LineCounter();
  readonly #isOriginal: boolean;

  /** @throws {AppError} INVALID for an invalid file; NOT_FOUND if it lacks the rule */
  constructor(path: string, text: string, name: string) {
    this.#text = text;
    this.#document = parseYaml(text, this.#lines);
    const content = Object(this.#document.errors.length === 0 ? this.#document.toJS() : null);
    const root = ['compliance', 'installor'].find((key) => key in content);
    const { enabled: _enabled, ...document } = root ? Object(content[root]) : content;
    const file = readCompliance({ document, root, name: path });
    if ('problem' in file)
      throw new AppError('INVALID', `${path} is not a valid rule file. Open it in the editor.`);
    const rule = file.rules.find((each) => each.name === name);
    if (rule === undefined) throw new AppError('NOT_FOUND', `Rule ${name} not found in ${path}.`);
    this.file = file;
    this.#rule = rule;
    this.#isOriginal = root !== undefined;
  }

  get type(): string {
    return this.#rule.type;
  }

  describe(
    form: RuleTypeForm | undefined,
  ): Pick<RuleSource, 'values' | 'conditions' | 'hasGroupField'> {
    const { condition } = this.#rule;
    const hasGroupField = condition === null || GROUP_CONDITION.test(condition);
    return {
      values: form && this.#isEditable(form) ? this.#values(form) : null,
      conditions: [this.file.condition, hasGroupField ? null : condition].flatMap(
        (one) => one ?? [],
      ),
      hasGroupField,
    };
  }

  /** @throws {AppError} INVALID for a malformed field; CONFLICT if only the editor can change it */
  update(form: RuleTypeForm, values: EnteredRule): string {
    const { values: before, hasGroupField } = this.describe(form);
    if (before === null || (!hasGroupField && values.group !== ''))
      throw new AppError('CONFLICT', 'The form cannot change this rule. Open it in the editor.');
    const unknown = Object.keys(values.parameters).find(
      (key) => !form.fields.some(({ name }) => name === key),
    );
    if (unknown !== undefined)
      throw new AppError('INVALID', `${unknown} is not a parameter of ${form.name}.`);
    const { keys, name } = this.#rule;
    const changes: [before: string, after: string, keys: Keys, value: () => unknown][] = [
      [
        before.title,
        values.title,
        [...keys, 'title'],
        () => (values.title === name ? undefined : values.title),
      ],
      [before.why, values.why, [...keys, 'why'], () => values.why || undefined],
      [before.group, values.group, [...keys, 'if'], () => groupCondition(values.group)],
      ...form.fields.map((field): (typeof changes)[number] => {
        const text = values.parameters[field.name] ?? '';
        const place = [...this.#parameterKeys, field.name];
        return [before.parameters[field.name] ?? '', text, place, () => fieldValue(field, text)];
      }),
      [
        before.commands,
        values.commands,
        [...keys, 'post_commands'],
        () => commandsValue(values.commands),
      ],
    ];
    const changed = changes.filter(([was, is]) => was !== is);
    for (const [, , place, value] of changed) setKeepingComments(this.#document, place, value());
    if (this.file.rules.length === 1 && this.file.summary === before.title)
      setKeepingComments(this.#document, ['summary'], values.title);
    return changed.length === 0 ? this.#text : this.#print();
  }

  /** @returns null if no rule remains */
  remove(): string | null {
    const { keys, name } = this.#rule;
    const others = this.file.rules.filter((rule) => rule !== this.#rule);
    if (others.length === 0) return null;
    if (this.#isOriginal || this.#sharesNodes())
      throw new AppError('CONFLICT', `The form cannot delete ${name}. Open it in the editor.`);
    // Unnamed rules are numbered, and their waivers and modes must not move to another.
    for (const rule of others.filter(({ type }) => type === this.type)) {
      if (!this.#document.hasIn([...rule.keys, 'name']))
        this.#document.setIn([...rule.keys, 'name'], rule.name);
    }
    this.#document.deleteIn(keys);
    return this.#print();
  }

  /** The form field whose value is on this line of the parsed text. */
  fieldAt(line: number, { fields }: RuleTypeForm): string | undefined {
    const found = fields.filter(({ name }) => {
      const node = this.#document.getIn([...this.#parameterKeys, name], true);
      if (!isNode(node) || !node.range) return false;
      const [first, last] = [node.range[0], node.range[1] - 1].map(
        (offset) => this.#lines.linePos(offset).line,
      );
      return line >= Number(first) && line <= Number(last);
    });
    return found.length === 1 ? found[0]?.name : undefined;
  }

  get #parameterKeys(): Keys {
    const { keys, type } = this.#rule;
    return [...keys, this.#document.hasIn([...keys, 'type']) ? 'parameters' : type];
  }

  #isEditable({ fields }: RuleTypeForm): boolean {
    if (this.#isOriginal || this.#document.hasIn([...this.#rule.keys, 'environments']))
      return false;
    const given = this.#rule.environments[0]?.parameters ?? {};
    // A single-line input would drop the line breaks, and a list would split at them.
    const fits = fields.every(({ name, kind }) => {
      const texts = [given[name]].flat().flatMap((one) => (typeof one === 'string' ? one : []));
      return kind === 'lines' || texts.every((text) => !text.trim().includes('\n'));
    });
    return fits && !this.#sharesNodes();
  }

  /** A change to an anchored value would reach other rules. */
  #sharesNodes(): boolean {
    const node = this.#document.getIn(this.#rule.keys, true);
    let isShared = !isMap(node);
    if (isMap(node))
      visit(node, (_, each) => {
        isShared ||= isAlias(each) || (isNode(each) && each.anchor !== undefined);
      });
    return isShared;
  }

  #values({ name: type, fields }: RuleTypeForm): EnteredRule {
    const { name, title = name, why, condition, environments, keys } = this.#rule;
    const given = environments[0]?.parameters ?? {};
    const commands = this.#document.getIn([...keys, 'post_commands']);
    return {
      type,
      title,
      why,
      group: GROUP_CONDITION.exec(condition ?? '')?.[1] ?? '',
      parameters: Object.fromEntries(
        fields.map((field) => [field.name, fieldText(field, given[field.name])]),
      ),
      commands: fieldText({ kind: 'list' }, isSeq(commands) ? commands.toJSON() : undefined),
    };
  }

  #print(): string {
    const flowCollectionPadding = /: \{ /.test(this.#text);
    const indentSeq = !/^rules:\s*\n-/m.test(this.#text);
    return this.#document.toString({ lineWidth: 0, flowCollectionPadding, indentSeq });
  }
}

export function groupCondition(group: string): string | undefined {
  return group === '' ? undefined : `is_in_group('${group}')`;
}
