import type { ExplainedNode } from './explain';
import type { EvaluationContext } from './frame';
import type { Program } from './program';

/** What the result of a call with literal arguments means: if it is false, and if it is true. */
const CALLS: readonly (readonly [form: RegExp, ifFalse: string, ifTrue: string])[] = [
  [/^file_exists\(['"]([^'"{]+)['"]\)$/, '$1 does not exist', '$1 exists'],
  [/^is_dir\(['"]([^'"{]+)['"]\)$/, 'there is no directory $1', '$1 is a directory'],
  [/^has_package\(['"]([^'"{]+)['"]\)$/, '$1 is not installed', '$1 is installed'],
  [
    /^is_in_(?:static_|detected_)?group\(['"]([^'"{]+)['"]\)$/,
    'this node is not in the group $1',
    'this node is in the group $1',
  ],
  [/^is_leader\(\)$/, 'this node is not the Raft leader', 'this node is the Raft leader'],
  [/^is_plain_file\(['"]([^'"{]+)['"]\)$/, 'there is no file $1', '$1 is a file'],
  [/^grep_file\('([^'{]+)', '([^'{]+)'\)$/, '$2 does not contain $1', '$2 contains $1'],
];

/** Names the part of a rule's `if` that is false, in words where its form is a common one. */
export async function falseConditionReason(
  condition: Program | null,
  around: EvaluationContext,
): Promise<string> {
  const root = (await condition?.explain(around))?.root;
  return root === undefined ? 'its condition is false' : describe(root, false);
}

/** Like `falseConditionReason`, without evaluating the condition again or quoting it. */
export function briefConditionReason({ text }: Program): string {
  const isNegated = text.startsWith('not ');
  return (
    describeCall(text.slice(isNegated ? 4 : 0), isNegated) ??
    'its condition is not met on this node'
  );
}

function describeCall(text: string, result: boolean): string | undefined {
  const call = CALLS.find(([form]) => form.test(text));
  return call && text.replace(call[0], call[result ? 2 : 1]);
}

/** Shows no value that the condition has read, because that may be private. */
function describe(node: ExplainedNode, result: boolean): string {
  const { kind, text, children } = node;
  const deciding = children.filter(
    ({ outcome }) => outcome.is === 'value' && outcome.isTrue === result,
  );
  if (kind === 'logic' && deciding.length > 0)
    return deciding.map((child) => describe(child, result)).join(', and ');
  if (kind === 'not' && children[0] !== undefined) return describe(children[0], !result);
  return describeTest(text, result);
}

function describeTest(text: string, result: boolean): string {
  const call = describeCall(text, result);
  if (call !== undefined) return call;
  const [, subject, operator, literal] =
    /^(\{\{[\w.-]+\}\}|system_get_os\(\))(?: (==|!=) ('[^'{]*'|\d+))?$/.exec(text) ?? [];
  if (subject === undefined) return `the condition ${text} is ${result}`;
  const name = subject.startsWith('{{') ? subject.slice(2, -2) : 'the operating system';
  if (literal === undefined) return `${name} is ${result ? 'on' : 'off or empty'}`;
  return `${name} is ${result === (operator === '==') ? '' : 'not '}${literal}`;
}
