import { formatPercent } from '@/common/base/format';
import { byProject } from '@/common/monitoring/container-groups';
import { defineCommand } from '../../define-command';
import { byteText } from '../../format/byte-text';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'docker show',
  summary: 'List Docker and Podman containers by Compose project, and their images.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, agent, out }) {
    const status = await (await agent()).docker();
    if (options.json) {
      out.json(status);
      return 0;
    }
    for (const line of status.engines ?? [`Docker ${status.version}`]) out.line(line);
    const containers = byProject(status.containers);
    const hasProjects = containers.some(({ project }) => project !== undefined);
    await out.table({
      columns: [
        ...(hasProjects ? [{ title: 'project' }, { title: 'service' }] : []),
        { title: 'container' },
        { title: 'id' },
        { title: 'state' },
        { title: 'health' },
        { title: 'CPU', align: 'right' },
        { title: 'memory', align: 'right' },
        { title: 'image', flexible: true },
      ],
      rows: containers.map(({ name, id, state, health, image, stats, project, service }) => [
        ...(hasProjects ? [project ?? '', service ?? ''] : []),
        ...[name, id, state, health],
        stats.cpu_percent === undefined ? '' : formatPercent(stats.cpu_percent),
        stats.memory_bytes === undefined ? '' : byteText(stats.memory_bytes),
        image,
      ]),
    });
    for (const { name, problem } of containers) if (problem) out.line(`${name} ${problem}`);
    for (const omitted of status.omitted) out.line(`Not shown: ${omitted}`);
    out.line();
    if (!status.images) out.line('Images are not shown: the Docker API did not list them.');
    else {
      await out.table({
        columns: [
          { title: 'image' },
          { title: 'size', align: 'right' },
          { title: 'tags', flexible: true },
        ],
        rows: status.images.map(({ id, size_bytes, tags }) => [
          id,
          byteText(size_bytes),
          tags.join(', '),
        ]),
      });
    }
    return 0;
  },
});
