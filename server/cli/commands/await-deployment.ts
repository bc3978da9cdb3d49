import { setTimeout as sleep } from 'node:timers/promises';
import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import type { PackNodeRow } from '@/common/packs/pack-revision';
import type { LocationOptions } from '../cli-locations';
import type { CliTools, JsonOption } from '../define-command';
import { planOf } from './rollout';

const WAIT_MS = 30_000;
const POLL_MS = 250;
const LISTED_MAX = 10;

/**
 * Waits until the online nodes have responded to a deployment, unless it has waves.
 * @throws {AppError} CONFLICT if a node rejects it or cannot apply all of it
 */
export async function awaitDeployment(
  { client, clock, out }: CliTools,
  options: LocationOptions & JsonOption & Parameters<typeof planOf>[0] & { readonly scope: string },
): Promise<void> {
  if (planOf(options) !== undefined) return;
  const list = () => client(options).api.packs.nodes.query({ scope: options.scope });
  const deadlineMs = clock.nowMs() + WAIT_MS;
  let nodes = await list();
  while (nodes.some(isAwaited) && clock.nowMs() < deadlineMs) {
    await sleep(POLL_MS);
    nodes = await list();
  }
  const applied = nodes.filter(({ status }) => status === 'applied').length;
  const failed = nodes.filter(
    ({ status, isLive, problem }) => problem !== '' && (status !== 'pending' || isLive),
  );
  const pending = nodes.length - applied - failed.length;
  if (!options.json && nodes.length > 0) {
    const rest = pending === 0 ? '' : `; no response from ${pending} yet`;
    out.line(`Applied on ${applied} of ${formatPlural(nodes.length, 'node')}${rest}.`);
  }
  if (failed.length === 0) return;
  const lines = failed.slice(0, LISTED_MAX).map(({ name, problem }) => `  ${name}: ${problem}`);
  const summary = `The revision is saved, but ${formatPlural(failed.length, 'node')} did not apply it:`;
  throw new AppError('CONFLICT', [summary, ...lines].join('\n'));
}

function isAwaited({ status, isLive, atMs }: PackNodeRow): boolean {
  return status === 'pending' && isLive && atMs !== null;
}
