import {
  coerceParameter,
  type ParameterDefinition,
  parameterDefinition,
} from '@/common/base/parameter';
import { withLineFeeds } from '@/common/base/parse-yaml';
import { typedValue } from '@/common/base/yaml-as-typed';
import {
  isOverridesPath,
  overridesOf,
  type ParameterOverride,
  packOfParameters,
} from './parameter-overrides';
import { matchingScopes, type ScopedNode } from './parameter-scope';

type Values = Readonly<Record<string, unknown>>;

/** One pack's parameters, merged from the files of several levels. */
export class LayeredParameters {
  /** A secret keeps its first definition, so a higher level cannot unbind it. */
  readonly definitions = new Map<string, ParameterDefinition>();
  readonly overrides: ParameterOverride[] = [];
  /** Secrets that a higher level defines again without `secret: true`. */
  readonly exposed = new Set<string>();
  /** Parameters that were first defined without it, and so may name the target of a secret. */
  readonly plain = new Set<string>();
  readonly #values = new Map<string, { value: unknown; level: number }>();

  /** @param levels texts by path, in ascending precedence */
  constructor(pack: string, levels: readonly ReadonlyMap<string, string>[]) {
    for (const [level, texts] of levels.entries()) {
      for (const path of [...texts.keys()]
        .filter((each) => packOfParameters(each) === pack)
        .sort()) {
        const content = contentOf(texts.get(path) ?? '');
        if (isOverridesPath(path)) this.overrides.push(...overridesOf(content));
        else this.#add(content, level);
      }
    }
  }

  get secrets(): string[] {
    return [...this.definitions].filter(([, { secret }]) => secret).map(([name]) => name);
  }

  /** The index of the highest level that sets a parameter. */
  levelOf(name: string): number | undefined {
    return this.#values.get(name)?.level;
  }

  /** @param overrides in ascending precedence */
  valuesWith(overrides: readonly ParameterOverride[]): (name: string) => unknown {
    return (name) => {
      const override = overrides.findLast(({ values }) => Object.hasOwn(values, name));
      const value = override === undefined ? this.#values.get(name)?.value : override.values[name];
      const definition = this.definitions.get(name);
      return definition === undefined ? value : coerceParameter(definition, value);
    };
  }

  valuesOn(node: ScopedNode): (name: string) => unknown {
    return this.valuesWith(matchingScopes(this.overrides, node));
  }

  #add(content: Values, level: number): void {
    for (const [name, written] of Object.entries(content)) {
      const definition = parameterDefinition.safeParse(written).data;
      this.#values.set(name, { value: definition?.default ?? written, level });
      if (definition === undefined) continue;
      if (!definition.secret && !this.definitions.has(name)) this.plain.add(name);
      if (!this.definitions.get(name)?.secret) this.definitions.set(name, definition);
      else if (!definition.secret) this.exposed.add(name);
    }
  }
}

/** An old revision can hold any text. Agents report its errors. */
function contentOf(text: string): Values {
  try {
    return Object(
      typedValue(withLineFeeds(text), { uniqueKeys: false, merge: true, logLevel: 'error' }),
    );
  } catch {
    return {};
  }
}
