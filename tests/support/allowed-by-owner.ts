/** An overlay on `/etc`, visible only to this process and its children. */
const SCRIPT = `set -e
mount -t tmpfs tmpfs /mnt
mkdir /mnt/upper /mnt/work
mount -t overlay overlay -o lowerdir=/etc,upperdir=/mnt/upper,workdir=/mnt/work /etc
mkdir -p /etc/opsbro
printf %s "$1" >/etc/opsbro/ceiling.yaml
shift
exec "$@"`;

/** Runs a program on this host with the given enforcement allowlist. Needs root. */
export function allowedByOwner(ceiling: string): readonly string[] {
  return ['unshare', '--mount', 'sh', '-c', SCRIPT, 'sh', ceiling];
}
