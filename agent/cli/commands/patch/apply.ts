import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { type ApplyResult, applyUpdates } from '@/agent/patching/apply-updates';
import { refreshLauncher, waitForRefresh } from '@/agent/patching/list-refresher';
import type { ScannedProgram } from '@/agent/patching/restart-services';
import { runToEnd } from '@/agent/patching/run-to-end';
import { findUpdateManager } from '@/agent/patching/update-managers';
import { AppError, messageOf } from '@/common/base/errors';
import { packageName, selectionOf } from '@/common/fleet/patch';
import { requireRoot } from '@/common/node/require-root';
import { systemClock } from '@/common/node/system-clock';
import { type CommandTools, defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { readPendingUpdates } from '../../pending-updates';
import { loadLocalCollectors, type RunCollector } from '../../run-collector';
import { timeoutOption } from '../../timeout-option';
import { UsageError } from '../../usage-error';

const REBOOT_FLAG = '/run/reboot-required';

const scan = z.object({
  programs: z.array(z.object({ name: z.string(), fix: z.enum(['restart', 'reboot', 'manual']) })),
});

export default defineCommand({
  path: 'patch apply',
  summary: 'Install updates on this host now, without draining or rebooting it.',
  options: {
    security: z.boolean().default(false).describe('Install security updates.'),
    all: z.boolean().default(false).describe('Install all updates.'),
    downloadOnly: z.boolean().default(false).describe('Download the updates without installing.'),
    restart: z.boolean().default(false).describe('Restart the services that use replaced files.'),
    allowIncomplete: z
      .boolean()
      .default(false)
      .describe('Exit 0 even if a selected update is held, pinned or kept back.'),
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
    if (options.restart && options.downloadOnly)
      throw new UsageError('Specify either --restart or --download-only.');
    const manager = findUpdateManager();
    requireRoot('opsbro patch apply');
    // Loaded now, because the update may replace this program.
    const collect = await loadLocalCollectors(given).catch(
      // An unusable configuration fails the scans, not the update.
      (error: unknown) => () => Promise.reject(error),
    );
    await rebootReasons(collect);
    await waitForRefresh(refreshLauncher(systemClock), sleep);
    const { downloadOnly, restart, skipRefresh, lockWait: lockWaitMs } = options;
    const result = await applyUpdates(
      { updates, downloadOnly, restart, lockWaitMs, refresh: !skipRefresh },
      {
        manager,
        sleep,
        run: (words, isShown) => runToEnd(words, isShown ? out.log : () => undefined, systemClock),
        rebootReasons: () => rebootReasons(collect),
        stalePrograms: () => stalePrograms(collect),
        async securityUpdates() {
          const {
            updates: pending,
            warnings,
            unclassified,
            unmarkedOrigins,
          } = await readPendingUpdates(collect);
          if (warnings.length > 0) throw new AppError('CONFLICT', warnings.join(' '));
          const names = pending.filter(({ security }) => security).map(({ name }) => name);
          return { names, unclassified, unmarkedOrigins };
        },
      },
    );
    if (options.json) out.json(result);
    else print(result, given);
    if (result.outcome === 'failed') return 1;
    if (result.unapplied.length === 0 || options.allowIncomplete) return 0;
    // With --json, standard error is the output of a patch run's job.
    if (!options.json)
      out.error(
        'Some updates were not installed. To exit with 0 in this case, add --allow-incomplete.',
      );
    return 1;
  },
});

function print(
  { outcome, message, unapplied, stale, rebootReasons }: ApplyResult,
  { out }: CommandTools,
) {
  if (outcome === 'failed') out.error(message);
  else out.line(message);
  for (const { name, reason } of unapplied) out.line(`${name}: ${reason}`);
  if (stale.length > 0)
    out.line(`Still using replaced files: ${stale.map(({ name }) => name).join(', ')}.`);
  if (rebootReasons.length > 0) out.line(`Reboot required: ${rebootReasons.join(', ')}.`);
}

/** An incomplete scan is an entry of its own, so that it cannot pass for a clean one. */
async function stalePrograms(collect: RunCollector): Promise<readonly ScannedProgram[]> {
  const unknown = (reason: string) => ({ name: `unknown (${reason})`, fix: 'manual' }) as const;
  try {
    const { data, reason } = await collect('stale_programs');
    const programs = scan.safeParse(data?.facts).data?.programs;
    if (programs === undefined) return [unknown(reason)];
    const isPartial = data?.samples.some(
      ({ series, value }) => series.path === 'stale_programs.unreadable' && value > 0,
    );
    return isPartial ? [...programs, unknown('some processes are unreadable')] : programs;
  } catch (error) {
    return [unknown(messageOf(error))];
  }
}

/** The collector skips containers, whose packages can still request a reboot. */
async function rebootReasons(collect: RunCollector): Promise<readonly string[]> {
  const detail = await collect('reboot').catch(() => undefined);
  const found = z.object({ reasons: z.array(z.string()) }).safeParse(detail?.data?.facts).data;
  return found?.reasons ?? (existsSync(REBOOT_FLAG) ? [`${REBOOT_FLAG} exists`] : []);
}
