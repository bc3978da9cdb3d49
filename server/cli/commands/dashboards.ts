import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { defineCommand } from '../define-command';
import { SERVER_OPTIONS } from '../options';

export const DASHBOARD_COMMANDS = [
  defineCommand({
    path: 'dashboards import',
    summary: "Copy this server's dashboard files to the database, which all servers share.",
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, client, out }) {
      const api = client(options).api.dashboards;
      const { dashboards, faults } = await api.list.query();
      if (faults.length > 0) throw new AppError('INVALID', faults.join('\n'));
      const names = dashboards.filter(({ pack }) => pack === null).map(({ id }) => id);
      for (const name of names) {
        const { text } = await api.get.query({ id: name });
        if (text !== null) await api.save.mutate({ name, text });
      }
      if (options.json) out.json({ dashboards: names });
      else out.line(`The database has ${formatPlural(names.length, 'dashboard')}.`);
    },
  }),
];
