import { z } from 'zod';
import type { ServerHealth } from '@/common/admin/server-health';
import { formatVersion } from '@/common/base/commit';
import { AppError } from '@/common/base/errors';
import { formatBytes } from '@/common/base/format';
import { errorData } from '@/server/api/console/console-client';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { SERVER_OPTIONS } from '../options';

type Options = LocationOptions & JsonOption;

export const STATUS_COMMANDS = [
  defineCommand({
    path: 'status',
    summary: 'Show server status.',
    options: {
      ...SERVER_OPTIONS,
      check: z
        .boolean()
        .default(false)
        .describe(
          'Exit with an error if the server is degraded, or a channel is failing or withholds a problem.',
        ),
    },
    arguments: {},
    run: (given) => status(given, given.options),
  }),
  defineCommand({
    path: 'setup-link',
    summary: 'Print a setup link, valid for one hour.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => setUpLink(given, given.options),
  }),
  defineCommand({
    path: 'audit verify',
    summary: "Verify the audit log's hash chain.",
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => verifyAudit(given, given.options),
  }),
];

async function status(
  tools: CliTools,
  options: Options & { readonly check: boolean },
): Promise<void> {
  const { out } = tools;
  const client = tools.client(options);
  const pid = tools.remoteUrl ? null : await tools.consoleClient(options).pid();
  const health = await client.api.health.server.query();
  // Only an admin's token may read it.
  const backups = await client.api.backups.state.query().catch((error: unknown) => {
    if (errorData(error).code === 'FORBIDDEN') return null;
    throw error;
  });
  const { problems } = health;
  if (options.json) out.json({ pid, health, backups, problems });
  else printStatus(out, tools.remoteUrl ?? `pid ${pid}`, health, backups?.lastOkMs);
  if (options.check && problems.length > 0)
    throw new AppError('CONFLICT', `The server needs attention: ${problems[0]}`);
}

function printStatus(
  out: CliTools['out'],
  location: string,
  health: ServerHealth,
  last: number | null | undefined,
): void {
  const state = health.state === 'ok' ? 'ok' : health.state.toUpperCase();
  const { database, ingest } = health;
  out.line(`OpsBro ${formatVersion(health.version, health.commit)}, ${location}: ${state}`);
  for (const problem of health.problems) out.line(`  problem: ${problem}`);
  const size = database.sizeBytes === null ? '' : `, ${formatBytes(database.sizeBytes)}`;
  out.line(`  database: ${database.version}${size}`);
  out.line(`  agents connected: ${ingest.agentsConnected}, samples ingested: ${ingest.samples}`);
  if (last === undefined) return;
  out.line(`  last backup: ${last === null ? 'none yet' : new Date(last).toISOString()}`);
}

async function setUpLink(tools: CliTools, options: Options): Promise<void> {
  const link = await tools.consoleClient(options).setUpLink();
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
