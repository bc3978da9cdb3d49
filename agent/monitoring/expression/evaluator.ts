import { isFromHost } from '@/agent/packs/parameter-scope';
import type { Clock } from '@/common/base/clock';
import type { Json } from '@/common/base/json';
import type { Random } from '@/common/base/random';
import type { ExpressionFunction } from '@/common/expression/define-function';
import type { Explanation } from '@/common/expression/explain';
import type { EvaluationContext } from '@/common/expression/frame';
import {
  createLanguage,
  describeFunctions,
  type FunctionDoc,
} from '@/common/expression/function-table';
import type { HostFacts } from '@/common/expression/host-facts';
import { fromJson } from '@/common/expression/json';
import type { Language } from '@/common/expression/parser';
import { createProgram } from '@/common/expression/program';
import { createRegex } from '@/common/expression/re2-regex';
import { type RootScope, scopeOf, treeScope } from '@/common/expression/scope';
import { Missing } from '@/common/expression/values';
import { type CollectorValues, collectorScope } from './collector-scope';
import type { CollectorMark } from './inputs';

export interface EvaluatorDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly host: HostFacts;
  /** For the host's owner: `evaluate`, and packs without deployed files. Default: `host`. */
  readonly ownerHost?: HostFacts;
  readonly collectors: CollectorValues;
  /** The values of `{{configuration.…}}`. */
  readonly configuration: () => Json;
}

/** Evaluates expressions on this host's data. */
export interface Evaluator {
  /** For compiling frequently evaluated expressions. */
  readonly language: Language;
  /** Replaces the pack functions available to expressions. */
  use(added: readonly ExpressionFunction[]): void;
  /** @param roots additional scopes, such as pack parameters and variables */
  surroundings(roots?: Readonly<Record<string, RootScope>>): EvaluationContext;
  /** Without it, unchanged inputs are evaluated again. */
  readonly markOf?: CollectorMark;
  functions(): readonly FunctionDoc[];
  /**
   * @param parameters the values of `{{parameters.…}}`; absent without a pack
   * @throws {ExpressionError} for invalid syntax; evaluation errors appear in the explanation
   */
  evaluate(text: string, parameters?: RootScope): Promise<Explanation>;
}

const NO_PARAMETERS: RootScope = {
  lookup: () => new Missing('parameters require a pack, and none was specified'),
  origin: () => undefined,
};

export function createEvaluator(deps: EvaluatorDeps): Evaluator {
  const { clock, random, host, ownerHost = host, collectors, configuration } = deps;
  let language = createLanguage();
  const regex = createRegex();
  const collector = collectorScope(collectors, clock);
  // Rarely used, so built on demand instead of for each check evaluation.
  const configurationScope: RootScope = {
    lookup: (path) => treeScope(fromJson(configuration())).lookup(path),
    origin: () => ({ source: 'agent configuration' }),
  };
  const surroundings = (roots: Readonly<Record<string, RootScope>> = {}): EvaluationContext => ({
    clock,
    random,
    host: isFromHost(roots.parameters) ? ownerHost : host,
    regex,
    scope: scopeOf({
      parameters: NO_PARAMETERS,
      ...roots,
      collector,
      configuration: configurationScope,
    }),
  });
  return {
    get language() {
      return language;
    },
    use(added) {
      language = createLanguage(added);
    },
    surroundings,
    markOf: collector.markOf,
    functions: () => describeFunctions(language.functions.values()),
    evaluate: async (text, parameters) =>
      createProgram(text, language).explain({
        ...surroundings(parameters && { parameters }),
        host: ownerHost,
      }),
  };
}
