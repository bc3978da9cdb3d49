import { z } from 'zod';
import { selectTargets } from '@/agent/cluster/exec/select-targets';
import { EXEC_LIMITS, logTask } from '@/common/fleet/exec';
import { newPrivateKey, signerOf } from '@/common/node/ed25519';
import { countOption } from '../count-option';
import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';
import { masterKeyOption, requireMasterKey } from '../master-key-option';
import { exitCodeOf, printResults, runRemotely } from '../run-remotely';

export default defineCommand({
  path: 'logs',
  summary: 'Show or search the end of an allowed log.',
  options: {
    groups: z.string().optional().describe('Group expression, as for exec. Default: this node.'),
    masterKey: masterKeyOption,
    lines: countOption(EXEC_LIMITS.logLines).default(100).describe('Line count. Default: 100.'),
    search: logTask.shape.search.default('').describe('Show lines with this text, in any case.'),
    json: jsonOption,
  },
  arguments: {
    source: logTask.shape.source
      .default('')
      .describe(
        'Systemd unit, absolute file path or container:NAME. Default: list the allowed sources.',
      ),
  },
  async run({ options: { groups, masterKey, lines, search, json }, arguments: given, agent, out }) {
    const client = await agent();
    const { id, zone } = await client.cluster();
    const isLocal = groups === undefined;
    const results = await runRemotely(
      {
        task: { kind: 'log', source: given.source, lines, search },
        targets: isLocal
          ? [{ id, name: 'this node' }]
          : selectTargets(await client.members(), zone, groups),
        batchSize: 50,
        stopOnFailure: false,
        timeoutMs: 30_000,
      },
      // The local agent accepts any key for its own logs, because its socket authenticates us.
      { client, out, signer: isLocal ? signerOf(newPrivateKey()) : requireMasterKey(masterKey) },
    );
    const [first] = results;
    if (json) out.json(results);
    else if (isLocal && first?.state === 'ok') {
      if (first.stdout !== '') out.line(first.stdout.replace(/\n$/, ''));
      if (first.stderr !== '') out.error(first.stderr.trimEnd());
    } else printResults(results, out);
    return exitCodeOf(results);
  },
});
