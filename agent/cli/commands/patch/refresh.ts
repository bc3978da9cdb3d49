import { setTimeout as sleep } from 'node:timers/promises';
import { PackageCommands } from '@/agent/patching/package-commands';
import { runToEnd } from '@/agent/patching/run-to-end';
import { findUpdateManager } from '@/agent/patching/update-managers';
import { requireRoot } from '@/common/node/require-root';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { timeoutOption } from '../../timeout-option';

export default defineCommand({
  path: 'patch refresh',
  summary: "Refresh this host's package lists. It fails if any repository is unavailable.",
  options: {
    lockWait: timeoutOption(120_000).describe('Time to wait for the package lock. Default: 2m.'),
  },
  arguments: {},
  async run({ out, options, agent }) {
    const manager = findUpdateManager();
    requireRoot('opsbro patch refresh');
    const run = (words: readonly string[]) => runToEnd(words, out.log, systemClock);
    try {
      await new PackageCommands({ run, sleep }, options.lockWait).refresh(manager.refresh);
    } finally {
      // A running agent would otherwise report the result up to an hour later.
      await agent()
        .then((client) => client.run('package_updates'))
        .catch(() => undefined);
    }
    out.line('The package lists are up to date.');
    return 0;
  },
});
