import {
  FunctionExpressionType,
  JSONPathEnvironment,
  type JSONValue,
  jsonpath,
  type Token,
} from 'json-p3';
import { messageOf } from '@/common/base/errors';
import { createRegex } from '@/common/expression/re2-regex';
import type { Pattern } from '@/common/expression/regex';
import type { JsonMatch } from './json-assertion';

/** Enough to search the largest response several times. Nested searches can be exponential. */
const STEPS_MAX = 2_000_000;
/** A regular expression runs about this many instructions in the time of a step. */
const INSTRUCTIONS_PER_STEP = 20;
const DEPTH_MAX = 200;
const regex = createRegex();

/**
 * Evaluates a JSONPath query (RFC 9535) with a limit on its work.
 * @throws {Error} if the query is invalid or exceeds the limit
 */
export function selectJson(query: string, document: unknown): JsonMatch[] {
  let stepsLeft = STEPS_MAX;
  const spend = (steps: number): void => {
    stepsLeft -= steps;
    if (stepsLeft < 0)
      throw new Error('a JSON path needs too many steps for this response; make it more specific');
  };
  const environment = new JSONPathEnvironment({ maxRecursionDepth: DEPTH_MAX });
  for (const name of ['match', 'search'])
    environment.functionRegister.set(name, regexFunction(name, spend));
  return [...environment.lazyQuery(query, metered(document, spend) as JSONValue)];
}

/** Why a query cannot be evaluated. Unlike the RFC, this includes an invalid regular expression. */
export function jsonPathProblem(query: string): string | undefined {
  try {
    new CheckingEnvironment().compile(query);
    return undefined;
  } catch (error) {
    // The library appends a position in the translated query.
    return messageOf(error).replace(/ \('.*':\d+\)$/s, '');
  }
}

class CheckingEnvironment extends JSONPathEnvironment {
  override checkWellTypedness(
    token: Token,
    args: jsonpath.expressions.FilterExpression[],
  ): jsonpath.expressions.FilterExpression[] {
    const [, pattern] = args;
    if (pattern instanceof jsonpath.expressions.StringLiteral) compile(token.value, pattern.value);
    return super.checkWellTypedness(token, args);
  }
}

/** The library's own functions backtrack, so a response could block the agent. */
function regexFunction(name: string, spend: (steps: number) => void): jsonpath.FilterFunction {
  const { ValueType, LogicalType } = FunctionExpressionType;
  const patterns = new Map<string, Pattern | undefined>();
  return {
    argTypes: [ValueType, ValueType],
    returnType: LogicalType,
    call(text, source) {
      if (typeof text !== 'string' || typeof source !== 'string') return false;
      if (!patterns.has(source)) {
        // A pattern can come from the response.
        spend(1_000 + source.length ** 2 / INSTRUCTIONS_PER_STEP);
        patterns.set(source, compileIfValid(name, source));
      }
      const pattern = patterns.get(source);
      spend((text.length * (pattern?.size ?? 0)) / INSTRUCTIONS_PER_STEP);
      return pattern?.test(text) ?? false;
    },
  };
}

function compileIfValid(name: string, source: string): Pattern | undefined {
  try {
    return compile(name, source);
  } catch {
    return undefined;
  }
}

/** In RFC 9485, a dot matches neither a line feed nor a carriage return. */
function compile(name: string, source: string): Pattern {
  const pattern = source.replace(/\\.|\[(?:\\.|[^\]\\])*\]?|\./gs, (part) =>
    part === '.' ? '[^\\n\\r]' : part,
  );
  return regex.compile(name === 'match' ? `^(?:${pattern})$` : pattern, { ignoreCase: false });
}

/** A view of the document that counts each read, because the library has no limit of its own. */
function metered(document: unknown, spend: (steps: number) => void): unknown {
  const handler: ProxyHandler<object> = {
    get(target, key) {
      spend(1);
      return view(Reflect.get(target, key));
    },
  };
  const view = (value: unknown): unknown =>
    typeof value === 'object' && value !== null ? new Proxy(value, handler) : value;
  return view(document);
}
