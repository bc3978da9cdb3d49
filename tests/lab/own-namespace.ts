/** Set when the scenario already runs in its private namespace. */
const OWN = 'OPSBRO_LAB_OWN_NAMESPACE';

/**
 * `mounts`: private mounts, so that no copy keeps a file system alive after a power cut. `network`:
 * only a loopback interface, which may be partitioned.
 */
export type Namespace = 'mounts' | 'network';

export interface Unshared {
  readonly command: string;
  readonly words: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

const HOW: Readonly<Record<Namespace, readonly string[]>> = {
  mounts: ['-m', '--propagation', 'private'],
  network: ['-n', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'],
};

/** How to run Node in a namespace of its own. */
export function unshared(namespace: Namespace, words: readonly string[]): Unshared {
  return {
    command: 'unshare',
    words: [...HOW[namespace], process.execPath, ...words],
    env: { ...process.env, [OWN]: 'yes' },
  };
}

export function isUnshared(): boolean {
  return process.env[OWN] !== undefined;
}
