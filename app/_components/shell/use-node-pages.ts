'use client';

import { useQuery } from '@tanstack/react-query';
import { Server } from 'lucide-react';
import { useTRPC } from '@/app/_lib/trpc';
import { queryWords } from '@/common/base/fuzzy';
import { NODE_SECTIONS } from '../node-sections';
import type { PaletteItem } from './palette-item';

const LETTERS_MIN = 3;
const NODES_MAX = 5;

/** Offers a node's section for a query such as `logs` or `web-1 processes`. */
export function useNodePages(query: string, go: (href: string) => void): readonly PaletteItem[] {
  const words = queryWords(query);
  const sectionOf = (word: string) =>
    NODE_SECTIONS.find(
      ({ label }) => word.length >= LETTERS_MIN && label.toLowerCase().startsWith(word),
    );
  const at = words.findLastIndex(sectionOf);
  const section = sectionOf(words[at] ?? '');
  const agentsOnly = section?.isForDevices !== true;
  const { data } = useQuery(
    useTRPC().nodes.list.queryOptions(
      { query: words.toSpliced(at, 1).join(' ').slice(0, 128), pageSize: NODES_MAX, agentsOnly },
      { enabled: section !== undefined },
    ),
  );
  if (section === undefined) return [];
  return (data?.rows ?? []).map(({ id, name }) => ({
    key: id + section.path,
    group: 'Node pages',
    icon: Server,
    label: `${section.label} of ${name}`,
    run: () => go(`/nodes/${id}${section.path}`),
  }));
}
