import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { type HeldSecret, heldSecretText, retirementLines } from '@/common/fleet/retirement';
import { type Command, defineCommand } from '../define-command';
import { ExitError } from '../exit-error';
import { duration, flag, SERVER_OPTIONS } from '../options';

const EXIT_UNCONFIRMED = 3;

export const RETIRE_COMMAND: Command = defineCommand({
  path: 'retire-node',
  summary:
    'Drain and revoke a node, and list its secrets. This cannot be undone. Exits 3 if it is revoked, but a step is not confirmed.',
  options: {
    ...SERVER_OPTIONS,
    dryRun: flag('Only show the effects and the secrets.'),
    drain: duration(
      'Wait after it has left the load balancers. Default: 30s. At most 3m.',
    ).optional(),
    allowDowntime: flag('Also if a service loses its last serving member, or Raft its quorum.'),
    force: flag('Also if the drain is not confirmed. Requests may be lost.'),
  },
  arguments: { node: z.string().describe('Node name or ID.') },
  async run({ options, arguments: { node: nodeId }, out, client }) {
    const { nodes } = client(options).api;
    const { dryRun, drain: drainMs, allowDowntime, force, json } = options;
    const print = (value: unknown, lines: readonly string[]): void => {
      if (json) out.json(value);
      else for (const line of lines) out.line(line);
    };
    if (dryRun) {
      const preview = await nodes.previewRetirement.query({ nodeId });
      const effects = retirementLines(preview).map(({ kind, text }) =>
        kind === 'ok' ? text : `Warning: ${text}`,
      );
      return print(preview, [...effects, ...secretLines(preview.secrets)]);
    }
    if (!json) out.step(`Retiring ${nodeId}`);
    const result = await nodes.retire
      .mutate({ nodeId, drainMs, allowDowntime, force })
      .finally(() => out.done());
    const { name, isRetired, steps, secrets } = result;
    const lines = steps.flatMap(({ text, pending }) => [
      text,
      ...pending.map((each) => `  ${each.name}: ${each.reason}`),
    ]);
    print(result, [...lines, ...(isRetired ? secretLines(secrets) : [])]);
    if (!isRetired)
      throw new AppError('CONFLICT', `${name} was not retired. Fix the cause, or use --force.`);
    if (steps.some(({ status }) => status === 'unconfirmed'))
      throw new ExitError(EXIT_UNCONFIRMED, `${name} is retired, but a step is not confirmed.`);
  },
});

function secretLines(secrets: readonly HeldSecret[]): string[] {
  if (secrets.length === 0) return ['This node has received no stored secret.'];
  const names = secrets.map((secret) => `  ${heldSecretText(secret)}`);
  return ['Rotate these secrets, which the host has received:', ...names];
}
