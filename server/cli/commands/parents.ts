import { z } from 'zod';
import { formatPlural } from '@/common/base/format';
import type { Relative } from '@/common/fleet/parent';
import { splitRef } from '@/common/fleet/parent-ref';
import { type Command, defineCommand } from '../define-command';
import { repeated, SERVER_OPTIONS } from '../options';

const children = z
  .array(z.string())
  .min(1)
  .describe('Nodes and monitors to change, each as node:NAME or monitor:NAME.');

export const PARENT_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'parents list',
    summary: 'List the nodes and monitors that have parents.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, out, client }) {
      const rows = await client(options).api.parents.list.query();
      if (options.json) return out.json(rows);
      out.table(
        ['child', 'parents'],
        rows.map((row) => [refText(row), row.parents.map(refText).join(', ')]),
      );
    },
  }),
  defineCommand({
    path: 'parents set',
    summary: 'Replace the parents of nodes and monitors.',
    options: {
      ...SERVER_OPTIONS,
      parent: repeated('parent', 'A parent, as node:NAME or monitor:NAME.'),
    },
    arguments: { children },
    async run({ options, arguments: { children }, out, client }) {
      const saved = await client(options).api.parents.set.mutate({
        children,
        parents: options.parent,
      });
      if (options.json) return out.json(saved);
      out.line(`Set the parents of ${countText(children)}. ${saved.pending}`.trim());
    },
  }),
  defineCommand({
    path: 'parents clear',
    summary: 'Remove all parents of nodes and monitors.',
    options: SERVER_OPTIONS,
    arguments: { children },
    async run({ options, arguments: { children }, out, client }) {
      const saved = await client(options).api.parents.set.mutate({ children, parents: [] });
      if (options.json) return out.json(saved);
      out.line(`Removed the parents of ${countText(children)}. ${saved.pending}`.trim());
    },
  }),
];

function countText(children: readonly string[]): string {
  return formatPlural(new Set(children).size, 'child', 'children');
}

/** In the form that `parents set` accepts. */
function refText({ ref, name, isMissing }: Relative): string {
  if (isMissing) return `${ref} (not found)`;
  return splitRef(ref).kind === 'node' ? `node:${name}` : ref;
}
