import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';

/** `nobody`, who owns `/home` of the machine and nothing else. */
export const ATTACKER = 65_534;
/** What root works on. */
export const ITEM = '/home/site/item';
/** What root makes beside it; the attacker would find the name by listing the directory. */
export const FRESH = '.opsbro-race';
export const OLD = 'old\n';
/** For root alone to read. */
export const SECRET = 'secret\n';

/** What a change expects to find at its path. */
export type Standing = 'file' | 'link' | 'directory' | 'nothing';

/** Puts there what a change expects. */
export function put(path: string, standing: Standing, text = OLD, mode = 0o600): void {
  if (standing === 'link') symlinkSync('old', path);
  if (standing === 'directory') mkdirSync(path);
  if (standing !== 'file') return;
  writeFileSync(path, text, { flag: 'wx' });
  chmodSync(path, mode);
}
