import { z } from 'zod';
import { formatPlural } from '@/common/base/format';
import type { ApplyResult } from '@/server/provisioning/provisioning-service';
import type { CliOutput } from '../cli-output';
import { defineCommand } from '../define-command';
import { flag, SERVER_OPTIONS } from '../options';
import { readConfigSources } from './config-sources';

export const CONFIG_COMMANDS = [
  defineCommand({
    path: 'config export',
    summary:
      'Print channels, routes, recurring silences and the status page as YAML, without secrets.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, client, out }) {
      const exported = await client(options).api.provisioning.export.query();
      if (options.json) out.json(exported);
      else out.line(exported.text.replace(/\n$/, ''));
    },
  }),
  defineCommand({
    path: 'config apply',
    summary:
      'Apply configuration files. After an error, nothing is changed. Deleted or replaced secrets cannot be restored.',
    options: {
      ...SERVER_OPTIONS,
      dryRun: flag('Show the changes without making them.'),
      prune: flag(
        'Delete the channels, routes and recurring silences that their sections do not list.',
      ),
    },
    arguments: { paths: z.array(z.string()).min(1).describe('YAML files, or folders of them.') },
    async run({ options, arguments: { paths }, client, out }) {
      const { dryRun, prune } = options;
      const result = await client(options).api.provisioning.applyFiles.mutate({
        files: readConfigSources(paths),
        dryRun,
        prune,
      });
      if (options.json) out.json(result);
      else printResult(out, result);
    },
  }),
];

function printResult(out: CliOutput, { changes, warnings, dryRun }: ApplyResult): void {
  for (const { action, kind, name, details } of changes) {
    out.line(`${action} ${kind} ${name}`.trimEnd());
    for (const detail of details) out.line(`  ${detail}`);
  }
  for (const warning of warnings) out.line(`Warning: ${warning}`);
  const count = formatPlural(changes.length, 'change');
  if (changes.length === 0) out.line('No changes.');
  else out.line(dryRun ? `Dry run: ${count} would be applied.` : `Applied ${count}.`);
}
