import * as ast from 'typescript/ast';
import { bindParameters, evaluate, execute } from './evaluator';
import { Scope } from './scope';
import { sliceBefore } from './slice';
import { ancestors, descendants, type Source } from './source';
import { type Answers, type Coverage, DeadEnd, Trial } from './trial';
import { Underivable } from './unknown';

/** Calls that lead to a statement, outermost first. The last one runs it. */
export type CallPath = readonly [ast.CallExpression, ...ast.CallExpression[]];

export interface Derived {
  readonly path: CallPath;
  /** Each variant has a branch that those before it lack. */
  readonly texts: readonly string[];
  /** The code that produced them. */
  readonly visited: ReadonlySet<ast.Node>;
}

const CALLERS_MAX = 4;
const TRIALS_MAX = 20_000;

/**
 * Derives the texts that a call can run. If they depend on a parameter, it does so for each caller.
 * @throws {Underivable}
 */
export function deriveTexts(path: CallPath, source: Source): Derived[] {
  try {
    return [explore(path, source)];
  } catch (error) {
    if (!(error instanceof Underivable) || path.length > CALLERS_MAX) throw error;
    const name = namedFunctionAround(path[0])?.name;
    const callers = name ? source.callsOf(name) : [];
    if (callers.length === 0) throw error;
    return callers.flatMap((caller) => deriveTexts([caller, ...path], source));
  }
}

/** Varies one answer at a time, and continues from each trial that reaches new code. */
function explore(path: CallPath, source: Source): Derived {
  const steps = stepsOf(path, source);
  const texts = new Set<string>();
  let visited = new Set<ast.Node>();
  // A branch counts only once it is part of a statement.
  const inStatements: Coverage = new Map();
  const inDeadEnds: Coverage = new Map();
  const queue: Answers[] = [new Map()];
  for (const trial of trialsOf(queue, path[0])) {
    const text = attempt(steps, new Scope({ source, trial }));
    if (text === undefined) {
      if (merge(inDeadEnds, trial.coverage).outcome) queue.push(...trial.neighbours());
      continue;
    }
    const added = merge(inStatements, trial.coverage);
    if (added.place) queue.push(...trial.neighbours());
    if (texts.size > 0 && !added.outcome) continue;
    texts.add(text);
    visited = visited.union(trial.visited);
  }
  if (texts.size === 0) throw new Underivable(path[0]);
  return { path, texts: [...texts], visited };
}

/** Includes the answers that are added meanwhile. */
function* trialsOf(queue: readonly Answers[], call: ast.Node): Generator<Trial> {
  for (const answers of queue) {
    if (queue.length > TRIALS_MAX) throw new Underivable(call);
    yield new Trial(answers);
  }
}

function merge(all: Coverage, one: Coverage): { place: boolean; outcome: boolean } {
  const added = { place: false, outcome: false };
  for (const [place, outcomes] of one) {
    const before = all.get(place);
    added.place ||= before === undefined;
    added.outcome ||= before === undefined || !outcomes.isSubsetOf(before);
    all.set(place, before?.union(outcomes) ?? outcomes);
  }
  return added;
}

interface Step {
  readonly call: ast.CallExpression;
  /** The arguments that the text depends on. */
  readonly wanted: readonly ast.Node[];
  readonly statements: readonly ast.Node[];
}

function stepsOf(path: CallPath, source: Source): Step[] {
  let isWanted = (index: number): boolean => index === 0;
  const steps = path.toReversed().map((call) => {
    const wanted = call.arguments.filter((_, index) => isWanted(index));
    const { statements, variables } = sliceBefore(call, wanted, source);
    const parameters = namedFunctionAround(call)?.node.parameters;
    isWanted = (index) => {
      const parameter = parameters?.[index] ?? parameters?.at(-1);
      return parameter !== undefined && descendants(parameter).some((one) => variables.has(one));
    };
    return { call, wanted, statements };
  });
  return steps.toReversed();
}

/** @returns undefined if these answers lead to no statement */
function attempt(steps: readonly Step[], root: Scope): string | undefined {
  let values: unknown[] | undefined;
  try {
    for (const { call, wanted, statements } of steps) {
      const scope = root.child();
      const callee = namedFunctionAround(call)?.node;
      if (callee && values) bindParameters(callee, values, scope);
      if (statements.some((statement) => execute(statement, scope))) return undefined;
      values = call.arguments.map((argument) =>
        wanted.includes(argument) ? evaluate(argument, scope) : scope.unknown(argument),
      );
    }
    return root.trial.text(values?.[0]);
  } catch (error) {
    if (error instanceof DeadEnd) return undefined;
    throw error;
  }
}

/** Skips callbacks, such as that of a transaction. */
function namedFunctionAround(call: ast.Node) {
  for (const node of ancestors(call)) {
    if (ast.isFunctionDeclaration(node) || ast.isMethodDeclaration(node))
      return { node, name: node.name };
    if (ast.isArrowFunction(node) && ast.isVariableDeclaration(node.parent))
      return { node, name: node.parent.name };
  }
  return undefined;
}
