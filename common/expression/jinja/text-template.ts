import { ExpressionError } from '../errors';
import { type EvaluationContext, Frame } from '../frame';
import { Meter } from '../limits';
import type { Language } from '../parser';
import { compileTree, type HostQuerier, runToEnd, withLocation } from '../program';
import { requirePaths } from '../require-paths';
import type { Node } from '../syntax';
import { compileStatements } from './compile-statements';
import { TEMPLATE_LIMITS } from './limits';
import { jinjaMissing } from './missing-values';
import { Output } from './output';
import { parseTemplate } from './parse-template';
import { Variables } from './variables';

/** A compiled, reusable template with `{{ values }}` and `{% tags %}`. */
export interface TextTemplate {
  readonly source: string;
  /**
   * Renders the template. As in Jinja, missing values are empty; they are also returned separately.
   * @throws {ExpressionError} for an invalid operation or oversized output
   */
  render(around: EvaluationContext): Rendered;
  /**
   * Like `render`, with asynchronous host queries.
   * @throws {ExpressionError}
   */
  resolve(around: EvaluationContext): Promise<Rendered>;
}

export interface Rendered {
  readonly text: string;
  /** Missing values with their positions: `line 2, column 4: check has no value “nmae”`. */
  readonly missing: readonly string[];
}

const NOWHERE: Node = { kind: 'literal', value: null, start: 0, end: 0 };

/**
 * Compiles a template.
 * @param language must have `filters`; see `TEMPLATE_LANGUAGE`
 * @throws {ExpressionError} with line, column and expected input
 */
export function createTextTemplate(source: string, language: Language): TextTemplate {
  const { sourceLength } = TEMPLATE_LIMITS;
  if (source.length > sourceLength) {
    const problem = `a template can have at most ${sourceLength} characters, found ${source.length}.`;
    throw new ExpressionError(source.slice(0, 80), { start: 0, end: 0 }, problem);
  }
  const outputs = new WeakMap<Frame, Output>();
  const watch = jinjaMissing((frame, missing, node) => outputs.get(frame)?.miss(missing, node));
  const run = compileStatements(parseTemplate(source, language), (node) => {
    requirePaths(source, node, language);
    return compileTree(source, node, watch);
  });
  const renderOnce = (frame: Frame, variables: Variables): Rendered => {
    const output = new Output(source);
    outputs.set(frame, output);
    run({ frame, variables, output });
    return output.rendered();
  };
  return {
    source,
    render(around) {
      const variables = new Variables(around.scope);
      const meter = new Meter(TEMPLATE_LIMITS.steps);
      const frame = new Frame({ ...around, scope: variables, host: undefined }, NOWHERE, { meter });
      try {
        return renderOnce(frame, variables);
      } catch (error) {
        throw withLocation(source, frame, error);
      }
    },
    resolve(around) {
      let variables = new Variables(around.scope);
      const makeFrame: HostQuerier<Rendered>['makeFrame'] = (memory) => {
        variables = new Variables(around.scope);
        return new Frame({ ...around, scope: variables }, NOWHERE, memory);
      };
      const meter = new Meter(TEMPLATE_LIMITS.steps);
      const asker = {
        text: source,
        meter,
        makeFrame,
        run: (frame: Frame) => renderOnce(frame, variables),
      };
      return runToEnd(asker, around);
    },
  };
}
