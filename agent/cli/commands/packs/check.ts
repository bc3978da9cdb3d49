import { existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { undrainedCommands } from '@/agent/compliance/generators/undrained-commands';
import type { PackLocation } from '@/agent/packs/pack-locations';
import { validatePacks } from '@/agent/runtime/validate-packs';
import { overrideWarnings } from '@/common/monitoring/override-errors';
import type { PackFindings } from '@/common/packs/pack-validation';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { findPushFaults } from '../../push-faults';
import { folderOption, packsOption, placesOf } from '../../read-packs';
import { UsageError } from '../../usage-error';

export default defineCommand({
  path: 'packs check',
  summary: 'Validate all packs. Exits 1 on errors.',
  options: {
    packs: packsOption,
    folder: folderOption,
    forPush: z
      .boolean()
      .default(false)
      .describe(
        'With --folder: also fail on what only a host accepts, such as checks that run programs.',
      ),
    strict: z
      .boolean()
      .default(false)
      .describe('Also exit 1 on warnings and on files that are not loaded.'),
    json: jsonOption,
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    const places = placesOf(given);
    const { tree, collectors, faults: onHost } = await validatePacks(places);
    const push = await pushFindings(options, places, onHost);
    const faults = [...onHost, ...push.faults];
    const notLoaded = tree.packs.flatMap((pack) => pack.notLoaded);
    const mounts = options.folder === undefined ? mountPoints() : undefined;
    const warnings = [
      ...tree.warnings.map(({ message }) => message),
      ...tree.packs.flatMap((pack) => overrideWarnings(pack, mounts)),
      ...tree.packs.flatMap(undrainedCommands),
      ...push.warnings,
    ];
    const notices = [
      ...warnings.map((warning) => `Warning: ${warning}`),
      ...notLoaded.map((path) => `${path}: not loaded.`),
    ];
    const failures = options.strict ? [...faults, ...notices] : faults;
    if (options.json) out.json({ faults, warnings, notLoaded });
    else {
      for (const fault of faults) out.line(fault);
      for (const notice of notices) out.line(out.paint('yellow', notice));
      const warned = notices.length === 0 ? '' : `; warnings: ${notices.length}`;
      out.line(
        `${tree.packs.length} packs, ${collectors.length} collectors, ${faults.length || 'nothing'} wrong${warned}.`,
      );
    }
    return failures.length === 0 ? 0 : 1;
  },
});

/** What a server would reject in addition to the errors on a host. */
async function pushFindings(
  options: { readonly folder?: string | undefined; readonly forPush: boolean },
  [core, folder]: readonly PackLocation[],
  onHost: readonly string[],
): Promise<PackFindings> {
  if (options.folder === undefined || core === undefined || folder === undefined) {
    if (options.forPush)
      throw new UsageError('--for-push needs --folder, the folder that you push.');
    return { faults: [], warnings: [] };
  }
  const { serverFiles, others, warnings } = await findPushFaults(folder.path, core.path);
  // They would mostly repeat the errors on a host.
  if (onHost.length > 0) return { faults: serverFiles, warnings };
  if (options.forPush) return { faults: [...serverFiles, ...others], warnings };
  return {
    faults: serverFiles,
    warnings: [...warnings, ...others.map((fault) => `A push would be rejected: ${fault}`)],
  };
}

function mountPoints(): string[] | undefined {
  const path = '/proc/self/mounts';
  if (!existsSync(path)) return undefined;
  return readFileSync(path, 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1]?.replaceAll('\\040', ' ') ?? '');
}
