import { formatPlural } from '@/common/base/format';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { readPendingUpdates } from '../../pending-updates';
import { loadLocalCollectors } from '../../run-collector';

export default defineCommand({
  path: 'patch list',
  summary: "List this host's pending updates according to its package lists.",
  options: { json: jsonOption },
  arguments: {},
  async run(given) {
    const { out, options } = given;
    const collect = await loadLocalCollectors(given);
    const { updates, warnings, uncertainty } = await readPendingUpdates(collect);
    for (const warning of warnings) out.error(warning);
    if (uncertainty !== undefined) out.error(`Security updates may be missing: ${uncertainty}.`);
    if (options.json) out.json(updates);
    else if (updates.length === 0) out.line('No pending updates.');
    else {
      await out.table({
        columns: ['package', 'installed', 'candidate', 'type'].map((title) => ({ title })),
        rows: updates.map(({ name, installed, candidate, security, held }) => {
          return [name, installed, candidate, held ? 'security, held' : security ? 'security' : ''];
        }),
      });
      out.line(`${formatPlural(updates.length, 'update')} pending.`);
    }
    return warnings.length > 0 ? 1 : 0;
  },
});
