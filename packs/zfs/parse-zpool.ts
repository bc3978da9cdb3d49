/** Parses `zpool list -H -o name,capacity`. A faulted pool has no capacity. */
export function parsePools(text: string) {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [, name, used] = /^(.+)\t(?:(\d+)%|-)$/.exec(line) ?? [];
      if (name === undefined)
        throw new Error(`Unexpected output of zpool list: ${line.slice(0, 200)}`);
      return { name, usedPercent: used === undefined ? undefined : Number(used) };
    });
}

/** Name, state, and the read, write and checksum errors, which spares do not have. */
const DEVICE = /^\t +(\S+) +([A-Z]+)\b(?: +(\d\S*) +(\d\S*) +(\d\S*))?/gm;

/** Parses `zpool status POOL`. */
export function poolProblems(pool: string, status: string) {
  const state = /^ *state: (\w+)/m.exec(status)?.[1];
  const errors = /^errors: ([^,\n]+)/m.exec(status)?.[1];
  if (state === undefined || (state === 'ONLINE' && errors === undefined))
    throw new Error(`Incomplete output of zpool status ${pool}.`);
  const failures = state === 'ONLINE' ? [] : [`${pool} is ${state}`];
  if (errors !== undefined && errors !== 'No known data errors')
    failures.push(`${pool}: ${errors}`);
  const devices = status.slice(status.indexOf('\nconfig:')).matchAll(DEVICE);
  const warnings = [...devices].flatMap(
    ([, name, health, read = '0', write = '0', checksum = '0']) => {
      if (health !== 'ONLINE' && health !== 'AVAIL') return [`${name} in ${pool} is ${health}`];
      if ([read, write, checksum].every((count) => count === '0')) return [];
      return [
        `${name} in ${pool} has ${read} read, ${write} write and ${checksum} checksum errors`,
      ];
    },
  );
  return { failures, warnings };
}
