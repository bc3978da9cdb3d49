import { z } from 'zod';
import type { Change } from '../change';
import { defineRuleType } from '../define-rule-type';
import { column, present } from '../parameter-forms';
import { joinLines, linesOf, textFinding } from '../text-finding';

const COMMAND_MS = 30_000;

export const nfsExport = defineRuleType({
  name: 'nfs-export',
  summary: 'Other machines may mount a directory of this one by NFS, or may not.',
  parameters: z
    .strictObject({
      directory: column.regex(/^\//, 'expected a whole path').describe('What they mount.'),
      clients: z
        .array(column)
        .max(64)
        .default([])
        .describe('Who may, as exports(5) has them: 10.0.0.0/8(rw,root_squash).'),
      present,
    })
    .refine(({ clients, present }) => !present || clients.length > 0, {
      error: 'expected clients',
    }),
  async inspect({ directory, clients, present }, machine) {
    const own = present ? [`${directory} ${clients.join(' ')}`] : [];
    const kept = await textFinding({ file: '/etc/exports' }, machine, (text) =>
      withExport(text, directory, own),
    );
    // What the server goes by; the file is read only when it is told to.
    const exported = linesOf((await machine.files.text('/var/lib/nfs/etab')) ?? '');
    const isExported = exported.some((line) => isOf(line, directory));
    if (isExported === present && kept.changes.length === 0) return kept;
    const is = (yes: boolean) => (yes ? 'exported' : 'not exported');
    const state = { what: directory, expected: is(present), found: is(isExported) };
    const words = ['exportfs', '-r', '-a'];
    const change: Change = {
      is: 'command',
      object: 'exports of NFS',
      words,
      timeoutMs: COMMAND_MS,
      isFollowUp: true,
    };
    return {
      differences: [...(isExported === present ? [] : [state]), ...kept.differences],
      changes: [...kept.changes, change],
    };
  },
});

function isOf(line: string, directory: string): boolean {
  return line.trim().split(/\s+/, 1)[0] === directory;
}

function withExport(text: string, directory: string, own: readonly string[]): string {
  const lines = linesOf(text);
  const found = lines.filter((line) => isOf(line, directory));
  if (found.join('\n') === own.join('\n')) return text;
  return joinLines([...lines.filter((line) => !isOf(line, directory)), ...own]);
}
