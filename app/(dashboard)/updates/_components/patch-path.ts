/** The form of a patch run for one node. */
export function patchPath(nodeId: string, name: string): string {
  const targets = `node::${/^[\w.-]+$/.test(name) ? name : nodeId}`;
  return `/updates/new?${new URLSearchParams({ targets, kind: 'all' })}`;
}
