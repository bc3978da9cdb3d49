// Evaluates the part of TypeScript that assembles SQL. Known values are ordinary JavaScript values,
// so their methods are the real ones. Everything else is an `Unknown`, and nothing has an effect.
import * as ast from 'typescript/ast';
import { type Node, SyntaxKind } from 'typescript/ast';
import { callBuiltIn, elementsOf, GLOBALS, propertiesOf } from './built-ins';
import { operate } from './operators';
import type { Scope } from './scope';
import { ancestors } from './source';
import { DeadEnd, idOf } from './trial';
import { Underivable, Unknown } from './unknown';

type Entries = Record<string, unknown>;
type FunctionNode =
  ast.ArrowFunction | ast.FunctionDeclaration | ast.MethodDeclaration | ast.GetAccessorDeclaration;
/** The result of a statement that returns. */
type Return = { readonly value: unknown } | undefined;

const RECURSION_MAX = 3;

export function evaluate(node: Node, scope: Scope): unknown {
  scope.trial.visited.add(node);
  try {
    const rule = EXPRESSIONS[node.kind];
    return rule ? rule(node as never, scope) : scope.unknown(node);
  } catch (error) {
    if (!(error instanceof Underivable)) throw error;
    return scope.unknown(node, undefined, error.origin);
  }
}

const inner = (node: { readonly expression: Node }, scope: Scope) =>
  evaluate(node.expression, scope);
const literal = (node: { readonly text: string }) => node.text;

const EXPRESSIONS: Partial<Record<SyntaxKind, (node: never, scope: Scope) => unknown>> = {
  [SyntaxKind.StringLiteral]: literal,
  [SyntaxKind.NoSubstitutionTemplateLiteral]: literal,
  [SyntaxKind.NumericLiteral]: (node: ast.NumericLiteral) => Number(node.text),
  [SyntaxKind.RegularExpressionLiteral]: ({ text }: ast.RegularExpressionLiteral) =>
    new RegExp(text.slice(1, text.lastIndexOf('/')), text.slice(text.lastIndexOf('/') + 1)),
  [SyntaxKind.TrueKeyword]: () => true,
  [SyntaxKind.FalseKeyword]: () => false,
  [SyntaxKind.NullKeyword]: () => null,
  [SyntaxKind.ThisKeyword]: (node: Node, scope) => scope.self ?? scope.unknown(node, 'this'),
  [SyntaxKind.TypeOfExpression]: (node: ast.TypeOfExpression, scope) => {
    const value = scope.trial.resolve(inner(node, scope));
    if (!(value instanceof Unknown)) return typeof value;
    return new Unknown(`typeof ${value.name}`, node, () => undefined);
  },
  [SyntaxKind.ParenthesizedExpression]: inner,
  [SyntaxKind.AsExpression]: inner,
  [SyntaxKind.SatisfiesExpression]: inner,
  [SyntaxKind.AwaitExpression]: (node: ast.AwaitExpression, scope) => {
    const value = inner(node, scope);
    return value instanceof Unknown ? scope.unknown(node, value.name, value.origin) : value;
  },
  [SyntaxKind.TemplateExpression]: (node: ast.TemplateExpression, scope) =>
    node.templateSpans.reduce(
      (text, span) => text + scope.trial.text(inner(span, scope)) + span.literal.text,
      node.head.text,
    ),
  [SyntaxKind.ConditionalExpression]: (node: ast.ConditionalExpression, scope) =>
    evaluate(holds(node.condition, scope) ? node.whenTrue : node.whenFalse, scope),
  [SyntaxKind.PrefixUnaryExpression]: (node: ast.PrefixUnaryExpression, scope) => {
    if (node.operator === SyntaxKind.ExclamationToken) return !holds(node.operand, scope);
    if (node.operator === SyntaxKind.MinusToken) return -Number(evaluate(node.operand, scope));
    throw new Underivable(node);
  },
  [SyntaxKind.ArrayLiteralExpression]: (node: ast.ArrayLiteralExpression, scope) =>
    evaluateList(node.elements, scope),
  [SyntaxKind.PropertyAccessExpression]: (node: ast.PropertyAccessExpression, scope) =>
    member(inner(node, scope), node.name.text, node, scope),
  [SyntaxKind.ElementAccessExpression]: (node: ast.ElementAccessExpression, scope) => {
    const owner = inner(node, scope);
    const key = scope.trial.resolve(evaluate(node.argumentExpression, scope));
    scope.trial.cover(node, String(key));
    return member(owner, String(key), node, scope);
  },
  [SyntaxKind.Identifier]: read,
  [SyntaxKind.BinaryExpression]: binary,
  [SyntaxKind.ObjectLiteralExpression]: objectLiteral,
  [SyntaxKind.ArrowFunction]: closure,
  [SyntaxKind.CallExpression]: call,
  [SyntaxKind.NewExpression]: construct,
};

function holds(condition: Node, scope: Scope): boolean {
  const isTrue = scope.trial.isTruthy(evaluate(condition, scope));
  scope.trial.cover(condition, isTrue);
  return isTrue;
}

function evaluateList(nodes: readonly Node[], scope: Scope): unknown[] {
  return nodes.flatMap((node) =>
    ast.isSpreadElement(node) ? elementsOf(inner(node, scope)) : [evaluate(node, scope)],
  );
}

function read(name: ast.Identifier, scope: Scope): unknown {
  if (name.text === 'undefined') return undefined;
  const declaration = scope.source.declarationOf(name);
  if (declaration === undefined) return GLOBALS.get(name.text) ?? scope.unknown(name);
  if (!scope.ownerOf(declaration)) declare(declaration, scope);
  const owner = scope.ownerOf(declaration);
  return owner ? owner.variables.get(declaration) : scope.unknown(name, `#${idOf(declaration)}`);
}

/** Evaluates a declaration outside the executed statements, on its first use. */
function declare(declaration: Node, scope: Scope): void {
  const home = ancestors(declaration).some(ast.isBlock) ? scope : scope.root;
  if (ast.isFunctionDeclaration(declaration))
    home.variables.set(declaration, closure(declaration, home));
  if (ast.isBindingElement(declaration)) declare(declaration.parent.parent, scope);
  if (!ast.isVariableDeclaration(declaration)) return;
  if (!(declaration.parent.flags & ast.NodeFlags.Const)) return;
  const loop = declaration.parent.parent;
  if (declaration.initializer) bind(declaration, constant(declaration.initializer, home), home);
  else if (ast.isForOfStatement(loop)) {
    const items = elementsOf(inner(loop, scope));
    const index = scope.trial.choose(`#${idOf(loop)}`, loop, () => [...items.keys()]);
    bind(declaration, items[index], scope);
  }
}

/** The modules' constants that are plain data, and so the same in every trial. */
const constants = new WeakMap<Node, unknown>();

function constant(initializer: Node, scope: Scope): unknown {
  if (constants.has(initializer)) return constants.get(initializer);
  const value = evaluate(initializer, scope);
  if (scope === scope.root && isData(value)) constants.set(initializer, value);
  return value;
}

/** A function, also that of an `Unknown`, belongs to its trial. */
function isData(value: unknown): boolean {
  if (typeof value === 'function' || value instanceof Unknown) return false;
  return typeof value !== 'object' || value === null || Object.values(value).every(isData);
}

type Binding = ast.VariableDeclaration | ast.ParameterDeclaration | ast.BindingElement;

function bind(declaration: Binding, given: unknown, scope: Scope): void {
  const { name, initializer } = declaration;
  const fallback = ast.isVariableDeclaration(declaration) ? undefined : initializer;
  const isOmitted = fallback !== undefined && scope.trial.resolve(given) === undefined;
  const value = isOmitted ? evaluate(fallback, scope) : given;
  if (name === undefined) return;
  if (ast.isIdentifier(name)) scope.variables.set(declaration, value);
  else
    name.forEachChild((element) => {
      if (ast.isBindingElement(element)) bind(element, partOf(value, element, scope), scope);
    });
}

function partOf(whole: unknown, element: ast.BindingElement, scope: Scope): unknown {
  const siblings = (element.parent as ast.BindingPattern).elements;
  const keyOf = (one: ast.BindingElement) =>
    ast.isArrayBindingPattern(element.parent)
      ? String(siblings.indexOf(one))
      : ((one.propertyName ?? one.name)?.getText() ?? '');
  const at = element.name ?? element;
  if (!element.dotDotDotToken) return member(whole, keyOf(element), at, scope);
  if (whole instanceof Unknown) return scope.unknown(at, whole.name);
  if (Array.isArray(whole)) return whole.slice(siblings.length - 1);
  const named = siblings.slice(0, -1).map(keyOf);
  return Object.fromEntries(
    Object.entries(whole as Entries).filter(([key]) => !named.includes(key)),
  );
}

export function bindParameters(node: FunctionNode, values: readonly unknown[], scope: Scope): void {
  node.parameters.forEach((parameter, index) => {
    bind(parameter, parameter.dotDotDotToken ? values.slice(index) : values[index], scope);
  });
}

function member(given: unknown, key: string, at: Node, scope: Scope): unknown {
  const isOptional = 'questionDotToken' in at && at.questionDotToken !== undefined;
  const owner = isOptional ? scope.trial.resolve(given) : given;
  if (owner instanceof Unknown) return scope.unknown(at, `${owner.name}.${key}`);
  return (owner as Entries | undefined)?.[key];
}

function objectLiteral(node: ast.ObjectLiteralExpression, scope: Scope): Entries {
  const entries = node.properties.map((property): Entries => {
    if (ast.isSpreadAssignment(property)) return propertiesOf(inner(property, scope), scope);
    const key = ast.isComputedPropertyName(property.name)
      ? scope.trial.text(inner(property.name, scope))
      : property.name.text;
    if (ast.isPropertyAssignment(property)) return { [key]: evaluate(property.initializer, scope) };
    if (ast.isShorthandPropertyAssignment(property))
      return { [key]: evaluate(property.name, scope) };
    return { [key]: scope.unknown(property) };
  });
  return Object.assign({}, ...entries);
}

function binary(node: ast.BinaryExpression, scope: Scope): unknown {
  const { left, right, operatorToken } = node;
  const operator = ast.tokenToString(operatorToken.kind) ?? '';
  if (operator === '=') return assign(left, evaluate(right, scope), scope);
  const value = scope.trial.resolve(evaluate(left, scope));
  if (operator === '+=')
    return assign(left, operate('+', [value, evaluate(right, scope)], node, scope), scope);
  if (!['&&', '||', '??', '??='].includes(operator))
    return operate(operator, [value, evaluate(right, scope)], node, scope);
  const isFinal = operator.startsWith('??')
    ? value !== undefined && value !== null
    : scope.trial.isTruthy(value) === (operator === '||');
  scope.trial.cover(operatorToken, isFinal);
  if (isFinal) return value;
  const other = evaluate(right, scope);
  return operator === '??=' ? assign(left, other, scope) : other;
}

/** Only variables can be assigned. */
function assign(name: Node, value: unknown, scope: Scope): unknown {
  const declaration = ast.isIdentifier(name) && scope.source.declarationOf(name);
  if (!declaration) throw new Underivable(name.parent);
  scope.ownerOf(declaration)?.variables.set(declaration, value);
  return value;
}

/** The declaration of each function that `closure` returned. */
const declarations = new WeakMap<object, FunctionNode>();
const stack: Node[] = [];

function closure(node: FunctionNode, scope: Scope): (...values: unknown[]) => unknown {
  const run = (...values: unknown[]): unknown => {
    if (stack.filter((caller) => caller === node).length >= RECURSION_MAX) throw new DeadEnd();
    if (node.body === undefined) throw new Underivable(node);
    const own = scope.child();
    stack.push(node);
    try {
      bindParameters(node, values, own);
      return ast.isBlock(node.body) ? execute(node.body, own)?.value : evaluate(node.body, own);
    } finally {
      stack.pop();
    }
  };
  declarations.set(run, node);
  return run;
}

function call(node: ast.CallExpression, scope: Scope): unknown {
  const callee = node.expression;
  const isMethod = ast.isPropertyAccessExpression(callee);
  const owner = isMethod ? scope.trial.resolve(inner(callee, scope)) : undefined;
  const key = isMethod ? callee.name.text : '';
  const target = isMethod ? member(owner, key, callee, scope) : evaluate(callee, scope);
  if (target === undefined) return undefined;
  const values = evaluateList(node.arguments, scope);
  const declaration = declarations.get(target as object);
  if (declaration === undefined) return callBuiltIn({ node, owner, key, target, values }, scope);
  // SQL is written in the server. Elsewhere, an unknown argument is input that is being parsed.
  const isInput = (value: unknown) => scope.trial.resolve(value) instanceof Unknown;
  if (!scope.source.isOwn(declaration) && values.some(isInput)) return scope.unknown(node);
  return (target as (...values: unknown[]) => unknown)(...values);
}

/** Supports `Set`, `Map` and classes without a constructor or a base class. */
function construct(node: ast.NewExpression, scope: Scope): unknown {
  const declaration = scope.source.declarationOf(node.expression);
  if (declaration === undefined) {
    const type = evaluate(node.expression, scope);
    if (type !== Set && type !== Map) return scope.unknown(node);
    const values = evaluateList(node.arguments ?? [], scope);
    return Reflect.construct(
      type as SetConstructor,
      values.map((value) => elementsOf(value)),
    );
  }
  if (!ast.isClassDeclaration(declaration) || declaration.heritageClauses)
    return scope.unknown(node);
  const self = {};
  const own = scope.root.child(self);
  for (const part of declaration.members) Object.defineProperty(self, ...memberOf(part, own));
  return self;
}

function memberOf(part: Node, scope: Scope): [string, PropertyDescriptor] {
  if (ast.isGetAccessorDeclaration(part))
    return [part.name.getText(), { get: closure(part, scope) }];
  if (ast.isMethodDeclaration(part)) return [part.name.getText(), { value: closure(part, scope) }];
  if (ast.isPropertyDeclaration(part) && part.initializer)
    return [part.name.getText(), { value: evaluate(part.initializer, scope) }];
  throw new Underivable(part);
}

/** @throws {Underivable} for a statement that has no rule, such as `while` or `try` */
export function execute(node: Node, scope: Scope): Return {
  scope.trial.visited.add(node);
  const rule = STATEMENTS[node.kind];
  if (rule === undefined) throw new Underivable(node);
  return rule(node as never, scope);
}

const STATEMENTS: Partial<Record<SyntaxKind, (node: never, scope: Scope) => Return>> = {
  [SyntaxKind.Block]: (node: ast.Block, scope) => executeAll(node.statements, scope),
  [SyntaxKind.TypeAliasDeclaration]: () => undefined,
  [SyntaxKind.FunctionDeclaration]: () => undefined,
  [SyntaxKind.ExpressionStatement]: ({ expression }: ast.ExpressionStatement, scope) => {
    // Unlike `evaluate`, this does not hide that an effect was lost.
    const rule = EXPRESSIONS[expression.kind];
    if (rule === undefined) throw new Underivable(expression);
    rule(expression as never, scope);
    return undefined;
  },
  [SyntaxKind.VariableStatement]: (node: ast.VariableStatement, scope) => {
    for (const one of node.declarationList.declarations)
      bind(one, one.initializer && evaluate(one.initializer, scope), scope);
    return undefined;
  },
  [SyntaxKind.ReturnStatement]: ({ expression }: ast.ReturnStatement, scope) => ({
    value: expression && evaluate(expression, scope),
  }),
  [SyntaxKind.ThrowStatement]: () => {
    throw new DeadEnd();
  },
  [SyntaxKind.IfStatement]: (node: ast.IfStatement, scope) => {
    // Unknown input passes its validation.
    if (ast.isThrowStatement(node.thenStatement) && inner(node, scope) instanceof Unknown)
      return node.elseStatement && execute(node.elseStatement, scope);
    const branch = holds(node.expression, scope) ? node.thenStatement : node.elseStatement;
    return branch && execute(branch, scope);
  },
  [SyntaxKind.ForOfStatement]: (node: ast.ForOfStatement, scope) => {
    const [variable] = ast.isVariableDeclarationList(node.initializer)
      ? node.initializer.declarations
      : [];
    if (variable === undefined) throw new Underivable(node);
    for (const item of elementsOf(inner(node, scope))) {
      bind(variable, item, scope);
      const result = execute(node.statement, scope);
      if (result) return result;
    }
    return undefined;
  },
  [SyntaxKind.SwitchStatement]: (node: ast.SwitchStatement, scope) => {
    const value = scope.trial.text(inner(node, scope));
    scope.trial.cover(node, value);
    const { clauses } = node.caseBlock;
    const first = clauses.findIndex(
      (clause) => ast.isDefaultClause(clause) || String(inner(clause, scope)) === value,
    );
    const statements = clauses.slice(first).flatMap((clause) => [...clause.statements]);
    return first < 0 ? undefined : executeAll(statements, scope);
  },
};

function executeAll(statements: readonly Node[], scope: Scope): Return {
  for (const statement of statements) {
    const result = execute(statement, scope);
    if (result) return result;
  }
  return undefined;
}
