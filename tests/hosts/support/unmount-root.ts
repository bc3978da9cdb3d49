import { readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { run } from './run';

/** Ends the daemons that were started in a chroot, such as gpg-agent, and unmounts it. */
export async function unmountRoot(root: string): Promise<void> {
  const path = realpathSync(root);
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (readlinkSync(`/proc/${pid}/root`) === path) process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has already ended.
    }
  }
  await run('umount', ['--lazy', root]);
}
