import { z } from 'zod';
import type { Shape, Spec } from '@/agent/collectors/shape';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import type { PackLocation } from '@/agent/packs/pack-locations';
import type { PackFile, PackTree } from '@/agent/packs/pack-tree';
import { formatDuration } from '@/common/base/duration';
import { code, prose, table } from './markdown';

export const BUILT_IN: PackLocation[] = [{ level: 'core', path: 'packs' }];

const definition = z.object({
  summary: z.string(),
  warning_if: z.string().default(''),
  critical_if: z.string().default(''),
});

function builtInPacks(): PackTree {
  const tree = loadPackTree({ places: BUILT_IN, memory: new LastGoodCache(), validators: {} });
  if (tree.faults.length > 0) throw new Error(tree.faults.map(({ message }) => message).join('\n'));
  return tree;
}

export function packReference(): string[] {
  return builtInPacks().packs.flatMap(({ name, manifest, files, parameters }) => [
    `## ${name}`,
    prose(manifest.summary),
    table(['Check', 'Description', 'Warning if', 'Critical if'], files.checks.map(checkRow)),
    table(['Detector', 'Description'], files.detectors.map(summaryRow)),
    table(['Rule file', 'Description'], files.compliance.map(summaryRow)),
    table(
      ['Parameter', 'Type', 'Default', 'Description'],
      parameters.map(({ name, value, definition: { type, choices, help } }) => [
        code(name),
        choices?.join(', ') ?? type,
        code(JSON.stringify(value)),
        help,
      ]),
    ),
  ]);
}

function summaryRow({ pack, name, document }: PackFile): string[] {
  return [code(`${pack}.${name}`), definition.parse(document).summary];
}

function checkRow(file: PackFile): string[] {
  const { warning_if, critical_if } = definition.parse(file.document);
  return [...summaryRow(file), code(warning_if), code(critical_if)];
}

export async function collectorReference(): Promise<string[]> {
  return (await loadCollectors(builtInPacks())).flatMap((loaded) => {
    if (loaded.kind !== 'ready') throw new Error(`Invalid collector: ${JSON.stringify(loaded)}`);
    const { name, summary, intervalMs, shape } = loaded.collector;
    return [
      `## ${name}`,
      `${prose(summary)} Default interval: ${formatDuration(intervalMs)}.`,
      table(['Path', 'Type', 'Unit', 'Description'], valueRows(name, shape)),
    ];
  });
}

function valueRows(path: string, { node }: Spec): string[][] {
  const children = (shape: Shape) =>
    Object.entries(shape).flatMap(([key, spec]) => valueRows(`${path}.${key}`, spec));
  switch (node.is) {
    case 'metric':
      return [[code(path), node.kind, node.unit, node.help]];
    case 'fact':
      return [[code(path), 'fact', '', node.help]];
    case 'received':
      return [[code(`${path}.*`), 'received', '', node.help]];
    case 'each':
      return valueRows(`${path}.<${node.label}>`, node.inner);
    case 'open':
      return [...children(node.known), ...valueRows(`${path}.*`, node.rest)];
    case 'group':
      return children(node.inner);
  }
}
