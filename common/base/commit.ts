/** Injected by the builds of the agent and the server. */
declare const OPSBRO_COMMIT: string | undefined;

/** The commit that this program was built from; empty if it is unknown. */
export const COMMIT: string = typeof OPSBRO_COMMIT === 'string' ? OPSBRO_COMMIT : '';

/** Such as `0.2.0 (1a2b3c4d)`. Version 0.1.0 reports no commit. */
export function formatVersion(version: string, commit: string | undefined): string {
  return commit ? `${version} (${commit})` : version;
}
