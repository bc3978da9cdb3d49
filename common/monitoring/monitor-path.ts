export const MONITORS_MAX = 2_000;
export const MONITOR_PACK = 'monitors';
const MONITOR_FILE = /^monitors\/targets\/(.+)\.ya?ml$/;

export function monitorPath(name: string): string {
  return `${MONITOR_PACK}/targets/${name}.yaml`;
}

/** Undefined if the file does not define a monitor. */
export function monitorNameOf(path: string): string | undefined {
  return MONITOR_FILE.exec(path)?.[1];
}

/** Only the server reads monitor files. */
export function withoutMonitors<File extends { readonly path: string }>(
  files: readonly File[],
): File[] {
  return files.filter(({ path }) => monitorNameOf(path) === undefined);
}
