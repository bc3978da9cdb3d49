import { referenceProblem, referencesIn } from '@/common/compliance/command-references';
import { command, readCompliance } from '@/common/compliance/read-compliance';
import type { PackFile } from './pack-tree';

type RuleFile = Pick<PackFile, 'kind' | 'name' | 'root' | 'document' | 'at'>;

interface WrittenCommand {
  readonly keys: readonly PropertyKey[];
  readonly words: readonly string[];
  readonly hasItems: boolean;
}

/** References in the commands of a rule file or generator that can never have a value. */
export function commandWarnings(file: RuleFile): string[] {
  return commandsOf(file).flatMap(({ keys, words, hasItems }) =>
    referencesIn(words).flatMap((reference) => {
      const problem = referenceProblem(reference, hasItems);
      return problem === undefined ? [] : `${file.at(keys)}: ${problem.replace(/(?<!\?)$/, '.')}`;
    }),
  );
}

function commandsOf(file: RuleFile): WrittenCommand[] {
  const fields: Readonly<Record<string, unknown>> = Object(file.document);
  if (file.kind === 'generators')
    return ['command', 'check'].map((key) => ({
      keys: [key],
      words: command(file.root !== undefined).safeParse(fields[key]).data ?? [],
      hasItems: 'for_each' in fields,
    }));
  if (file.kind !== 'compliance' || !JSON.stringify(fields).includes('post_commands')) return [];
  const read = readCompliance(file);
  return ('rules' in read ? read.rules : []).map(({ keys, environments, forEach }) => ({
    keys: [...keys, 'post_commands'],
    words: [...new Set(environments.flatMap(({ postCommands }) => postCommands.flat()))],
    hasItems: forEach !== undefined,
  }));
}
