import { createHash } from 'node:crypto';
import { grouped } from '@/common/base/grouped';
import type { NodeRow } from '@/common/fleet/node';

type NamedNode = Pick<NodeRow, 'id' | 'name' | 'hostname'>;

/** Ansible reads a host's name as a template, a pattern, a file name and an argument of ssh. */
const HOST_NAME = /^[a-z0-9][\w.-]*$/i;
/** Ansible's own groups, and names of the controller. */
const RESERVED_HOST = /^(?:all|ungrouped|localhost(?:\..*)?|127\.[\d.]+|[0.]+)$/i;

/**
 * Maps names to valid Ansible groups. Names that would collide all get a suffix, because merging
 * them or preferring one would run a play on the wrong hosts.
 */
export function nameGroups(names: Iterable<string>): Map<string, string> {
  // This leaves no double underscore, so no other name can equal one with a suffix.
  const byGroup = grouped(names, (name) => name.replace(/[^a-z0-9]+/gi, '_'));
  const digest = (name: string): string =>
    createHash('sha256').update(name).digest('hex').slice(0, 12);
  return new Map(
    [...byGroup].flatMap(([group, sharing]) =>
      sharing.map(
        (name) => [name, sharing.length === 1 ? group : `${group}__${digest(name)}`] as const,
      ),
    ),
  );
}

/** Nodes by unique host name. A node without a usable name of its own is `node_ID`. */
export function nameHosts<Node extends NamedNode>(
  nodes: readonly Node[],
  groups: Iterable<string>,
): Map<string, Node> {
  const fallback = ({ id }: Node): string => `node_${id}`;
  // Ansible would apply the variables of a host to the group of the same name.
  const used = new Set([...groups, ...nodes.map(fallback)]);
  const isUsable = (name: string): boolean =>
    HOST_NAME.test(name) && !RESERVED_HOST.test(name) && !used.has(name);
  const byName = grouped(nodes, ({ name, hostname }) => [name, hostname].find(isUsable));
  return new Map(
    [...byName].flatMap(([name, sharing]) =>
      sharing.map(
        (node) =>
          [name !== undefined && sharing.length === 1 ? name : fallback(node), node] as const,
      ),
    ),
  );
}
