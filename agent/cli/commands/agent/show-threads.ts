import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'agent show-threads',
  summary: 'Show CPU time by thread and by collector.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    const threads = await client.threads();
    const collectors = (await client.collectors())
      .filter(({ runs }) => runs > 0)
      .map(({ collector, runs, cpuMsMean }) => ({ collector, runs, cpuMsMean }))
      .sort((left, right) => right.cpuMsMean - left.cpuMsMean);
    if (options.json) {
      out.json({ threads, collectors });
      return 0;
    }
    await out.table({
      columns: [
        { title: 'thread' },
        { title: 'id', align: 'right' },
        { title: 'user CPU', align: 'right' },
        { title: 'system CPU', align: 'right' },
      ],
      rows: threads.map(({ name, id, userMs, systemMs }) => [
        name,
        String(id),
        formatDuration(userMs),
        formatDuration(systemMs),
      ]),
    });
    out.line();
    await out.table({
      columns: [
        { title: 'collector' },
        { title: 'runs', align: 'right' },
        { title: 'CPU per run', align: 'right' },
      ],
      rows: collectors.map(({ collector, runs, cpuMsMean }) => [
        collector,
        String(runs),
        formatDuration(cpuMsMean),
      ]),
    });
    return 0;
  },
});
