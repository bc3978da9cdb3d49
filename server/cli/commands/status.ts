import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import { formatBytes } from '@/common/base/format';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';

type Options = LocationOptions & JsonOption;

/** `status`, `setup-link` and `audit verify`. */
export function addStatusCommands(program: Command, tools: CliTools): void {
  commandOf(program, 'status', 'Show server status.').action((options: Options) =>
    status(tools, options),
  );
  commandOf(program, 'setup-link', 'Print a setup link, valid for one hour.').action(
    (options: Options) => setUpLink(tools, options),
  );
  const audit = topicOf(program, 'audit', 'Inspect the audit log.');
  commandOf(audit, 'verify', "Verify the audit log's hash chain.").action((options: Options) =>
    verifyAudit(tools, options),
  );
}

async function status(tools: CliTools, options: Options): Promise<void> {
  const { out } = tools;
  const client = tools.client(options);
  const [pid, health, backups] = [
    await client.pid(),
    await client.api.health.server.query(),
    await client.api.backups.state.query(),
  ];
  if (options.json) return out.json({ pid, health, backups });
  const { database, ingest } = health;
  out.line(`OpsBro ${health.version}, pid ${pid}: ${health.state}`);
  for (const problem of health.problems) out.line(`  ${problem}`);
  const size = database.sizeBytes === null ? '' : `, ${formatBytes(database.sizeBytes)}`;
  out.line(`  database: ${database.version}${size}`);
  out.line(`  agents connected: ${ingest.agentsConnected}, samples ingested: ${ingest.samples}`);
  const last = backups.lastOkMs;
  out.line(`  last backup: ${last === null ? 'none yet' : new Date(last).toISOString()}`);
}

async function setUpLink(tools: CliTools, options: Options): Promise<void> {
  const link = await tools.client(options).setUpLink();
  if (link === undefined) {
    throw new AppError(
      'CONFLICT',
      'This server already has accounts. To reset a password, run "opsbro server users reset-link".',
    );
  }
  if (options.json) tools.out.json({ link });
  else tools.out.line(link);
}

async function verifyAudit(tools: CliTools, options: Options): Promise<void> {
  const { out } = tools;
  const verdict = await tools.client(options).api.audit.verify.query();
  if (options.json) out.json(verdict);
  else if (verdict.ok) out.line(`All ${verdict.entries} rows are intact.`);
  if (verdict.ok) return;
  const where =
    verdict.fault === null
      ? 'it ends before the position recorded outside the database'
      : `row ${verdict.fault.seq}: ${verdict.fault.what}`;
  throw new AppError('CONFLICT', `Audit log verification failed: ${where}.`);
}
