import type { CompiledParameters } from '@/agent/compliance/definitions/compiled-parameters';
import type { CompiledRules } from '@/agent/compliance/definitions/compiled-rules';

/** Records what generators render while they are planned. */
export class RenderedTemplates {
  readonly #rendered: { generator: string; file: string; content: string }[] = [];

  /** The same generator, with its output recorded. */
  record(generator: CompiledRules): CompiledRules {
    return {
      ...generator,
      rules: generator.rules.map((rule) => ({
        ...rule,
        environments: rule.environments.map((environment) => ({
          ...environment,
          parameters: this.#recorded(generator.id, environment.parameters),
        })),
      })),
    };
  }

  /** The output that causes a unified diff. It is found only through a diff that may be shown. */
  outputOf(generator: string, diff: string): string | undefined {
    return this.#rendered.findLast(
      (each) => each.generator === generator && diff.startsWith(`--- ${each.file}\n`),
    )?.content;
  }

  #recorded(generator: string, parameters: CompiledParameters): CompiledParameters {
    return {
      ...parameters,
      fill: async (context) => {
        const filled = await parameters.fill(context);
        const { file, content } = Object(filled);
        if (typeof file === 'string' && typeof content === 'string')
          this.#rendered.push({ generator, file, content });
        return filled;
      },
    };
  }
}
