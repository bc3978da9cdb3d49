import type { FileDifference } from '@/common/packs/pack-revision';
import type { ObservedNode } from '@/common/packs/rollout-progress';
import { shippedPacks } from '../shipped-packs';

const PROBE_PACK = /^(http|tcp|dns|tls)\//;
const CHECK_FILE = /^([^/]+)\/(?:checks|monitoring)\/(.+)\.ya?ml$/;

/**
 * Drops the signals of checks that a revision adds or gives new targets. They report problems that
 * were there before, and a rollback would only hide them.
 */
export function withoutNewFindings(
  nodes: readonly ObservedNode[],
  changed: readonly FileDifference[],
): ObservedNode[] {
  const probes = changed.flatMap(({ path }) => PROBE_PACK.exec(path)?.[1] ?? []);
  const added = changed
    .filter(({ path, change }) => change === 'added' && !shippedPacks().has(path))
    .map(({ path }) => path.replace(CHECK_FILE, 'check:$1.$2'));
  const isNew = (key: string) =>
    added.includes(key) || probes.some((pack) => key.startsWith(`check:${pack}.`));
  return nodes.map((node) => ({
    ...node,
    signs: node.signs.filter(({ key, parent }) => !isNew(parent ?? key)),
  }));
}
