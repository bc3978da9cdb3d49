import { defineCommand } from '../../define-command';
import { dashboardsOf, isFor } from '../../find-dashboard';
import { jsonOption } from '../../json-option';
import { packsOption, readPacks } from '../../read-packs';
import { runningAgent } from '../../running-agent';

export default defineCommand({
  path: 'dashboards list',
  summary: 'List pack dashboards and whether they apply to this host.',
  options: { packs: packsOption, json: jsonOption },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    const { tree } = await readPacks(given);
    const memberships = await (await runningAgent(given))?.memberships();
    const groups = memberships && new Set(memberships.map(({ group }) => group));
    const rows = dashboardsOf(tree).map((descriptor) => ({
      id: descriptor.id,
      title: descriptor.title,
      group: descriptor.group,
      panels: descriptor.panels.length,
      /** Unknown without a running agent. */
      isForThis: groups === undefined ? null : isFor(descriptor, groups),
    }));
    if (options.json) {
      out.json(rows);
      return 0;
    }
    await out.table({
      columns: [
        { title: 'dashboard' },
        { title: 'applicable' },
        { title: 'panels', align: 'right' },
        { title: 'group' },
        { title: 'title', flexible: true },
      ],
      rows: rows.map(({ id, isForThis, panels, group, title }) => [
        id,
        isForThis === null ? 'unknown' : isForThis ? 'yes' : 'no',
        String(panels),
        group || '*',
        title,
      ]),
    });
    return 0;
  },
});
