import { existsSync, readFileSync } from 'node:fs';
import { loadCollectors } from '@/agent/packs/collector-loader';
import { pathErrors } from '@/agent/runtime/path-errors';
import { overrideWarnings } from '@/common/monitoring/override-errors';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { folderOption, loadPacks, packsOption } from '../../read-packs';

export default defineCommand({
  path: 'packs check',
  summary: 'Validate all packs. Exits 1 on errors.',
  options: { packs: packsOption, folder: folderOption, json: jsonOption },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    const { tree, language } = await loadPacks(given);
    const collectors = await loadCollectors(tree);
    // Each collector of an unreadable pack repeats the pack's error.
    const reasons = collectors.flatMap((each) => (each.kind === 'broken' ? [each.reason] : []));
    const paths = pathErrors(tree, collectors, language);
    const faults = [
      ...new Set([...tree.faults.map(({ message }) => message), ...reasons, ...paths]),
    ];
    const notLoaded = tree.packs.flatMap((pack) => pack.notLoaded);
    const mounts = options.folder === undefined ? mountPoints() : undefined;
    const warnings = [
      ...tree.warnings.map(({ message }) => message),
      ...tree.packs.flatMap((pack) => overrideWarnings(pack, mounts)),
    ];
    if (options.json) out.json({ faults, warnings, notLoaded });
    else {
      for (const fault of faults) out.line(fault);
      for (const warning of warnings) out.line(out.paint('yellow', `Warning: ${warning}`));
      for (const path of notLoaded) out.line(out.paint('yellow', `${path}: not loaded.`));
      const wrong = faults.length === 0 ? 'nothing' : String(faults.length);
      out.line(`${tree.packs.length} packs, ${collectors.length} collectors, ${wrong} wrong.`);
    }
    return faults.length === 0 ? 0 : 1;
  },
});

function mountPoints(): string[] | undefined {
  const path = '/proc/self/mounts';
  if (!existsSync(path)) return undefined;
  return readFileSync(path, 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1]?.replaceAll('\\040', ' ') ?? '');
}
