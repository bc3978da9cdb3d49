import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { applyUpdates } from '@/agent/patching/apply-updates';
import { runToEnd } from '@/agent/patching/run-to-end';
import { findUpdateManager } from '@/agent/patching/update-managers';
import { AppError } from '@/common/base/errors';
import { packageName, selectionOf } from '@/common/fleet/patch';
import { requireRoot } from '@/common/node/require-root';
import { systemClock } from '@/common/node/system-clock';
import { type CommandTools, type CommonOptions, defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { readPendingUpdates } from '../../pending-updates';
import { runCollectorLocally } from '../../run-collector';
import { timeoutOption } from '../../timeout-option';
import { UsageError } from '../../usage-error';

const REBOOT_FLAG = '/run/reboot-required';

export default defineCommand({
  path: 'patch apply',
  summary: 'Install updates on this host now, without draining or rebooting it.',
  options: {
    security: z.boolean().default(false).describe('Install security updates.'),
    all: z.boolean().default(false).describe('Install all updates.'),
    downloadOnly: z.boolean().default(false).describe('Download the updates without installing.'),
    skipRefresh: z.boolean().default(false).describe('Use the current package lists.'),
    lockWait: timeoutOption(120_000).describe('Time to wait for the package lock. Default: 2m.'),
    json: jsonOption,
  },
  arguments: { packages: z.array(packageName).default([]).describe('Packages to update.') },
  async run(given) {
    const { out, options } = given;
    const updates = selectionOf({ ...options, packages: given.arguments.packages });
    if (updates === undefined)
      throw new UsageError('Specify one of --security, --all or package names.');
    const manager = findUpdateManager();
    requireRoot('opsbro patch apply');
    // Loaded now, because the update may replace this program.
    await rebootReasons(given);
    const { downloadOnly, skipRefresh, lockWait: lockWaitMs } = options;
    const result = await applyUpdates(
      { updates, downloadOnly, lockWaitMs, refresh: !skipRefresh },
      {
        ...{ manager, sleep },
        run: (words, isShown) => runToEnd(words, isShown ? out.log : () => undefined, systemClock),
        rebootReasons: () => rebootReasons(given),
        async securityUpdates() {
          const { updates: pending, warnings } = await readPendingUpdates(given);
          if (warnings.length > 0) throw new AppError('CONFLICT', warnings.join(' '));
          return pending.filter(({ security }) => security).map(({ name }) => name);
        },
      },
    );
    if (options.json) out.json(result);
    else if (result.outcome === 'failed') out.error(result.message);
    else out.line(result.message);
    if (!options.json && result.rebootReasons.length > 0)
      out.line(`Reboot required: ${result.rebootReasons.join(', ')}.`);
    return result.outcome === 'failed' ? 1 : 0;
  },
});

/** The collector skips containers, whose packages can still request a reboot. */
async function rebootReasons(
  given: CommandTools & { readonly options: CommonOptions },
): Promise<readonly string[]> {
  const detail = await runCollectorLocally('reboot', given).catch(() => undefined);
  const found = z.object({ reasons: z.array(z.string()) }).safeParse(detail?.data?.facts).data;
  return found?.reasons ?? (existsSync(REBOOT_FLAG) ? [`${REBOOT_FLAG} exists`] : []);
}
