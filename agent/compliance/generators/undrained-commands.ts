import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { postCommand } from '../planning/post-command';
import { memberUse } from './member-use';
import { generatorSchema } from './read-generator';

/** Warnings for the generators whose command may restart a service without a drain. */
export function undrainedCommands({ files, templates }: Pack): string[] {
  return files.generators.flatMap((file) =>
    file.enabled && isUndrained(file, templates)
      ? `${file.at(['command'])}: when the members in this template change, the command runs on all hosts at once, without a drain. If it restarts a service, add "restarts: [NAME]". If it does not, add "restarts: []".`
      : [],
  );
}

function isUndrained({ root, document }: PackFile, templates: Pack['templates']): boolean {
  const { data } = generatorSchema(root).safeParse(document);
  if (data?.command === undefined || data.restarts !== undefined) return false;
  if (data.mode !== 'enforce') return false;
  if (postCommand(data.command).mayInterrupt === undefined) return false;
  const text = templates.find(({ name }) => name === data.template)?.text() ?? '';
  const { listsMembers, readsMembers } = memberUse(text);
  return listsMembers || readsMembers;
}
