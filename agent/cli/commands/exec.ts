import { z } from 'zod';
import { selectTargets } from '@/agent/cluster/exec/select-targets';
import { commandTask, commandWords, EXEC_LIMITS } from '@/common/fleet/exec';
import { checkTargetCount } from '@/common/node/exec-run';
import { countOption } from '../count-option';
import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';
import { masterKeyOption, requireMasterKey } from '../master-key-option';
import { exitCodeOf, printResults, runRemotely } from '../run-remotely';
import { timeoutOption } from '../timeout-option';
import { UsageError } from '../usage-error';

export default defineCommand({
  path: 'exec',
  summary: 'Run an allowed command on nodes of this zone. Exits 1 unless all succeed.',
  options: {
    masterKey: masterKeyOption,
    batch: countOption(EXEC_LIMITS.targets).default(50).describe('Nodes per batch. Default: 50.'),
    stopOnFailure: z.boolean().default(false).describe('Skip later batches after a failure.'),
    timeout: timeoutOption(60_000),
    dryRun: z.boolean().default(false).describe('List the targets without running anything.'),
    json: jsonOption,
  },
  arguments: {
    groups: z.string().describe('Group expression. Also accepts *, node::NAME and role::ROLE.'),
    command: z.array(z.string()).describe('Program and arguments, after --.'),
  },
  async run({ options, arguments: { groups, command }, agent, out }) {
    const words = command.length === 1 ? commandWords(command[0] ?? '') : command;
    const task = commandTask.safeParse({ kind: 'command', words });
    if (!task.success) throw new UsageError(`command: ${task.error.issues[0]?.message}.`);
    const { batch: batchSize, stopOnFailure, timeout: timeoutMs } = options;
    if (timeoutMs < 1 || timeoutMs > EXEC_LIMITS.timeoutMs) {
      throw new UsageError('--timeout: expected more than zero and at most 1h.');
    }
    const client = await agent();
    const targets = selectTargets(await client.members(), (await client.cluster()).zone, groups);
    checkTargetCount(targets.length);
    if (options.dryRun) {
      if (options.json) out.json(targets);
      else out.line(targets.map(({ name }) => name).join('\n'));
      return 0;
    }
    const results = await runRemotely(
      { task: task.data, targets, batchSize, stopOnFailure, timeoutMs: Math.round(timeoutMs) },
      { client, signer: requireMasterKey(options.masterKey), out },
    );
    if (options.json) out.json(results);
    else printResults(results, out);
    return exitCodeOf(results);
  },
});
