import type { FileReader } from '../files/file-reader';

/** Alpine's sshd has no PAM by default, and its base programs are those of BusyBox. */
export async function isAlpine(files: FileReader): Promise<boolean> {
  return (await files.facts('/etc/alpine-release')) !== undefined;
}
