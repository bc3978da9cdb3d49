/** Explains what happens to a revoked node's zone keys. */
export function ZoneKeyNote() {
  return (
    <p>
      The zone’s gossip keys will be rotated. This node can read gossip until all others switch to
      the new key, usually within seconds. If a relay-only node is offline, the old key stays valid
      for up to three days; the Cluster page lists that node and lets you force the rotation.
      Manually installed keys must be rotated manually: see{' '}
      <code className="font-mono">opsbro zone key --help</code>.
    </p>
  );
}
