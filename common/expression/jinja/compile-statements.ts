import { OperationError } from '../errors';
import type { Frame, Run } from '../frame';
import { dictOf } from '../hash-key';
import { textOf } from '../show';
import type { Node } from '../syntax';
import { Dict, isTrue, itemsOf, kindOf, type List, Missing, type Value } from '../values';
import type { Output } from './output';
import type {
  BlockStatement,
  ForStatement,
  IfStatement,
  ModifyStatement,
  SetStatement,
  Statement,
} from './statement';
import type { Variables } from './variables';

/** One rendering of a template. */
export interface Rendering {
  readonly frame: Frame;
  readonly variables: Variables;
  readonly output: Output;
}

type Step = (rendering: Rendering) => void;
type CompileNode = (node: Node) => Run;

/** Compiles each statement to a rendering closure. */
export function compileStatements(statements: readonly Statement[], compile: CompileNode): Step {
  const steps = statements.map((each) => compileStatement(each, compile));
  return (rendering) => {
    for (const step of steps) {
      rendering.frame.meter.spend(1);
      step(rendering);
    }
  };
}

function compileStatement(statement: Statement, compile: CompileNode): Step {
  switch (statement.kind) {
    case 'text':
      return ({ output }) => output.write(statement.text);
    case 'output':
      return compileOutput(statement.value, compile);
    case 'set':
      return compileSet(statement, compile);
    case 'modify':
      return compileModify(statement, compile);
    case 'block':
      return compileBlock(statement, compile);
    case 'if':
      return compileIf(statement, compile);
    case 'for':
      return compileFor(statement, compile);
  }
}

function compileOutput(node: Node, compile: CompileNode): Step {
  const run = compile(node);
  return ({ frame, output }) => {
    const value = run(frame);
    frame.at = node;
    if (value instanceof Missing) output.miss(value, node);
    else output.write(textOf(value, frame.meter));
  };
}

function compileSet({ names, value: node, isMutable }: SetStatement, compile: CompileNode): Step {
  const run = compile(node);
  return ({ frame, variables }) => {
    const value = run(frame);
    frame.at = node;
    assign(variables, names, isMutable ? variables.mutables.own(value, frame.meter) : value);
  };
}

function compileModify(
  { target, key, names, value: node }: ModifyStatement,
  compile: CompileNode,
): Step {
  const run = compile(node);
  return ({ frame, variables }) => {
    const value = run(frame);
    frame.at = node;
    if (key === undefined) variables.mutables.append(variables.lookup(target), value, frame.meter);
    else variables.mutables.assign(variables.lookup(target), key, value, frame.meter);
    for (const name of names) variables.set(name, null);
  };
}

function compileBlock({ body, name }: BlockStatement, compile: CompileNode): Step {
  const step = compileStatements(body, compile);
  return (rendering) => {
    const { frame, variables, output } = rendering;
    const run = () => variables.within(() => step(rendering));
    if (name === undefined) return run();
    const text = output.capture(run);
    frame.meter.text(text.length);
    variables.set(name, text);
  };
}

/** Assigns a value to one name, or unpacks it into several. */
function assign(variables: Variables, names: readonly string[], value: Value): void {
  const items = names.length === 1 ? [value] : itemsOf(value);
  if (items?.length !== names.length) {
    const found = items === undefined ? kindOf(value) : `${items.length}`;
    throw new OperationError(
      `unpacking into ${names.join(', ')} requires ${names.length} items, found ${found}.`,
    );
  }
  for (const [at, name] of names.entries()) variables.set(name, items[at] ?? null);
}

function compileIf({ branches, otherwise }: IfStatement, compile: CompileNode): Step {
  const tests = branches.map(({ condition, body }) => ({
    condition: compile(condition),
    body: compileStatements(body, compile),
  }));
  const last = compileStatements(otherwise, compile);
  return (rendering) => {
    const holding = tests.find(({ condition }) => isSo(condition(rendering.frame)));
    (holding?.body ?? last)(rendering);
  };
}

function isSo(value: Value): boolean {
  return !(value instanceof Missing) && isTrue(value);
}

function compileFor(statement: ForStatement, compile: CompileNode): Step {
  const { names, items: node, condition } = statement;
  const run = compile(node);
  const counts = condition === undefined ? undefined : compile(condition);
  const body = compileStatements(statement.body, compile);
  const otherwise = compileStatements(statement.otherwise, compile);
  return (rendering) => {
    const { frame, variables } = rendering;
    const value = run(frame);
    frame.at = node;
    if (value instanceof Missing) rendering.output.miss(value, node);
    const all = iterated(value);
    frame.meter.spend(all.length);
    const round = (item: Value, run: () => void) =>
      variables.within(() => {
        assign(variables, names, item);
        run();
      });
    const items =
      counts === undefined
        ? all
        : all.filter((item) => {
            let isIn = false;
            round(item, () => {
              isIn = isSo(counts(frame));
            });
            return isIn;
          });
    if (items.length === 0) return variables.within(() => otherwise(rendering));
    for (const [at, item] of items.entries()) {
      round(item, () => {
        variables.set('loop', loopOf(at, items, frame));
        body(rendering);
      });
    }
  };
}

function iterated(value: Value): List {
  if (value instanceof Missing) return [];
  if (value instanceof Dict) return [...value.entries.values()].map(([key]) => key);
  const items = itemsOf(value);
  if (items === undefined)
    throw new OperationError(`for requires a list or a dict, found ${kindOf(value)}.`);
  // A copy, because the loop body may append to the list.
  return [...items];
}

function loopOf(at: number, items: List, { meter }: Frame): Value {
  const { length } = items;
  const facts: [string, Value][] = [
    ['index', at + 1],
    ['index0', at],
    ['revindex', length - at],
    ['revindex0', length - at - 1],
    ['first', at === 0],
    ['last', at === length - 1],
    ['length', length],
    // Recursive loops are not supported.
    ['depth', 1],
    ['depth0', 0],
  ];
  if (at > 0) facts.push(['previtem', items[at - 1] as Value]);
  if (at < length - 1) facts.push(['nextitem', items[at + 1] as Value]);
  return dictOf(facts, meter);
}
