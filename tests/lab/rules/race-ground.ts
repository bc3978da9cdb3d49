import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';

/** `nobody`, who owns only `/home` on the test host. */
export const ATTACKER = 65_534;
/** The path that root modifies. */
export const ITEM = '/home/site/item';
/** Root's temporary name, which an attacker could find by listing the directory. */
export const FRESH = '.opsbro-race';
export const OLD = 'old\n';
/** Readable only by root. */
export const SECRET = 'secret\n';

/** What a change expects to find at its path. */
export type Standing = 'file' | 'link' | 'directory' | 'nothing';

/** Creates what a change expects at the path. */
export function put(path: string, standing: Standing, text = OLD, mode = 0o600): void {
  if (standing === 'link') symlinkSync('old', path);
  if (standing === 'directory') mkdirSync(path);
  if (standing !== 'file') return;
  writeFileSync(path, text, { flag: 'wx' });
  chmodSync(path, mode);
}
