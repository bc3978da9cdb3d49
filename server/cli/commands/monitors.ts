import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { withHandling } from '@/common/base/health';
import { targetOf } from '@/common/monitoring/monitor-label';
import { shownMonitorState } from '@/common/monitoring/shown-monitor-state';
import { type Command, defineCommand } from '../define-command';
import { flag, SERVER_OPTIONS } from '../options';
import { importSummary, printImport } from '../print-import';
import { readImportFile } from '../read-import-file';
import { readSecret, secretWarnings } from '../read-input';

const name = z.string().describe('Monitor name, as in the list.');

export const MONITOR_COMMANDS: readonly Command[] = [
  defineCommand({
    path: 'monitors list',
    summary: 'List monitors with their status.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, out, client }) {
      const monitors = await client(options).api.monitors.list.query();
      if (options.json) return out.json(monitors);
      out.table(
        ['name', 'status', 'target', 'output'],
        monitors.map((monitor) => [
          monitor.name,
          withHandling(shownMonitorState(monitor), monitor.handling),
          monitor.definition === null ? '' : targetOf(monitor.definition),
          monitor.status?.output ?? '',
        ]),
      );
      for (const { name, warnings = [] } of monitors)
        for (const warning of warnings) out.error(`Warning: ${name}: ${warning}`);
    },
  }),
  defineCommand({
    path: 'monitors import',
    summary: 'Add monitors from a list of targets, a CSV file, Uptime Kuma or Healthchecks.',
    options: { ...SERVER_OPTIONS, dryRun: flag('Show the result without adding anything.') },
    arguments: { file: z.string().describe('File to read, or - for standard input.') },
    async run({ options, arguments: { file }, out, client }) {
      const { dryRun } = options;
      const result = await client(options).api.monitors.import.mutate({
        text: await readImportFile(file),
        dryRun,
      });
      const { length } = result.lines.filter(({ outcome }) => outcome === 'error');
      if (options.json) out.json(result);
      else printImport(out, result);
      if (length > 0)
        throw new AppError('INVALID', `${formatPlural(length, 'invalid line')} in ${file}.`);
      if (result.tool && result.lines.every(({ outcome }) => outcome === 'unsupported'))
        throw new AppError('INVALID', `None of the monitors in ${file} can be imported.`);
      if (!options.json) out.line(importSummary(result, dryRun));
    },
  }),
  pauseCommand('pause', 'Stop the probes and alerts of a monitor.'),
  pauseCommand('resume', 'Resume a paused monitor.'),
  defineCommand({
    path: 'monitors set-secret',
    summary:
      'Store a secret of a monitor, read from standard input. A replaced secret cannot be restored.',
    options: SERVER_OPTIONS,
    arguments: { name, secret: z.string().describe('Name of the secret, such as TOKEN.') },
    async run({ options, arguments: { name, secret }, out, client }) {
      const value = await readSecret();
      await client(options).api.monitors.setSecrets.mutate({ name, secrets: { [secret]: value } });
      const { warnings = [] } = await client(options).api.monitors.get.query({ name });
      for (const warning of warnings) out.error(`Warning: ${warning}`);
      if (options.json) return out.json({ name, secret });
      out.line(`Stored ${secret} for monitor ${name}.`);
      for (const warning of secretWarnings(value)) out.line(warning);
    },
  }),
];

function pauseCommand(verb: 'pause' | 'resume', summary: string): Command {
  const paused = verb === 'pause';
  return defineCommand({
    path: `monitors ${verb}`,
    summary,
    options: SERVER_OPTIONS,
    arguments: { name },
    async run({ options, arguments: { name }, out, client }) {
      const saved = await client(options).api.monitors.setPaused.mutate({ names: [name], paused });
      if (options.json) return out.json(saved);
      out.line(saved.pending || `${paused ? 'Paused' : 'Resumed'} monitor ${name}.`);
    },
  });
}
