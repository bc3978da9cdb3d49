import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import type { NodeConvergence } from '@/common/packs/node-convergence';
import type { PackNodeRow } from '@/common/packs/pack-revision';
import { isOpen, type RolloutView } from '@/common/packs/rollout';
import type { LocationOptions } from '../cli-locations';
import type { CliTools, JsonOption } from '../define-command';
import { ExitError } from '../exit-error';
import { duration, flag } from '../options';
import { scopeFlag } from './pack-folder';
import { type PlanOptions, planOf } from './rollout';

export const WAIT_OPTIONS = {
  wait: flag(
    'Wait until all nodes have converged. Exits 3 if one is blocked, and 4 if one is unconfirmed.',
  ),
  timeout: duration(
    'Time limit. Implies --wait. Default: 10m, plus twice the hold of each wave.',
  ).optional(),
};

interface Options extends LocationOptions, JsonOption, PlanOptions {
  readonly scope: string;
  readonly wait: boolean;
  readonly timeout?: number | undefined;
}

interface Progress {
  readonly nodes: readonly PackNodeRow[];
  readonly rollout?: RolloutView | undefined;
}

/** Without `--wait`, the time for nodes to load the revision, and for the first run of its rules. */
const LOAD_MS = 30_000;
const FIRST_RUN_MS = 5_000;
const TIMEOUT_MS = 10 * MINUTE_MS;
const POLL_MS = 250;
const SLOW_POLL_MS = 1_000;
const LISTED_MAX = 20;
const EXIT_BLOCKED = 3;
const EXIT_UNCONFIRMED = 4;

export function shouldWait({ wait, timeout }: Pick<Options, 'wait' | 'timeout'>): boolean {
  return wait || timeout !== undefined;
}

/**
 * Waits for the nodes and prints their convergence. A rollout is awaited only with `--wait`.
 * @param result the command's JSON output, to which the nodes are added
 * @throws {AppError} CONFLICT if the deployment failed or, with `--wait`, has not converged
 */
export async function awaitDeployment<Result extends { readonly revision: number }>(
  tools: CliTools,
  options: Options,
  result: Result,
): Promise<void> {
  let progress: Progress | undefined;
  try {
    if (planOf(options) !== undefined && !shouldWait(options)) return;
    progress = await poll(tools, options, result.revision);
  } catch (error) {
    throw pollFailure(tools, result.revision, error);
  } finally {
    // A script needs the saved revision even if the server has stopped responding.
    if (options.json) tools.out.json({ ...result, nodes: progress?.nodes });
  }
  const { nodes, rollout } = progress;
  if (rollout?.state === 'undone')
    throw new AppError(
      'CONFLICT',
      `Revision ${rollout.revision} was rolled back: ${rollout.reason}`,
    );
  if (!options.json && nodes.length > 0) for (const line of linesOf(nodes)) tools.out.line(line);
  requireApplied(nodes);
  if (shouldWait(options)) requireConverged(progress);
}

/** A pipeline must not mistake a lost connection or an expired token for a refused push. */
function pollFailure({ remoteUrl }: CliTools, revision: number, error: unknown): unknown {
  const message = `Revision ${revision} is saved, but its result is unknown. ${messageOf(error)}`;
  return remoteUrl ? new ExitError(EXIT_UNCONFIRMED, message) : error;
}

async function poll(
  { client, clock, out }: CliTools,
  options: Options,
  revision: number,
): Promise<Progress> {
  const { api } = client(options);
  const { scope } = options;
  const startMs = clock.nowMs();
  const waits = shouldWait(options);
  const rollouts = () => api.rollouts.list.query({ scope });
  const own = waits ? (await rollouts()).findLast((each) => each.revision >= revision) : undefined;
  const holdsMs = own === undefined ? 0 : 2 * own.plan.holdMs * own.plan.waves.length;
  const limitMs = waits ? (options.timeout ?? TIMEOUT_MS + holdsMs) : LOAD_MS;
  const read = async (): Promise<Progress> => ({
    // A monitoring change beside the rollout gives it a new number.
    rollout:
      own && ((await rollouts()).find(({ createdMs }) => createdMs === own.createdMs) ?? own),
    nodes: await api.packs.nodes.query({ scope }),
  });
  const confirm = async (reported: Progress): Promise<Progress> =>
    waits && !isBusy(reported, waits, 0)
      ? { ...reported, nodes: await api.packs.recheck.mutate({ scope }) }
      : reported;
  for (;;) {
    const progress = await confirm(await read());
    const elapsedMs = clock.nowMs() - startMs;
    if (elapsedMs >= limitMs || !isBusy(progress, waits, elapsedMs)) {
      out.done();
      return progress;
    }
    if (waits && !options.json) out.step(waitingText(progress));
    await sleep(pollMs(elapsedMs));
  }
}

function waitingText({ nodes, rollout }: Progress): string {
  if (rollout?.state === 'waiting') return `Waiting for approval of revision ${rollout.revision}`;
  return `Waiting for convergence: ${countsOf(nodes)}`;
}

function nextStep({ state, revision, scope }: RolloutView): string {
  return state === 'waiting'
    ? `A second user must approve it: opsbro packs rollout approve ${revision}${scopeFlag(scope)}`
    : 'Progress: opsbro packs rollout status';
}

function pollMs(elapsedMs: number): number {
  return elapsedMs < LOAD_MS ? POLL_MS : SLOW_POLL_MS;
}

function isBusy({ nodes, rollout }: Progress, waits: boolean, elapsedMs: number): boolean {
  if (!waits) {
    return nodes.some(
      ({ convergence: { code }, atMs }) =>
        (code === 'revision' && atMs !== null) || (code === 'pending' && elapsedMs < FIRST_RUN_MS),
    );
  }
  if (rollout !== undefined && rollout.state !== 'done') return isOpen(rollout.state);
  const canConverge = inState(nodes, 'blocked').length === 0;
  return inState(nodes, 'waiting').some(({ isLive }) => isLive || canConverge);
}

function inState(nodes: readonly PackNodeRow[], state: NodeConvergence['state']): PackNodeRow[] {
  return nodes.filter(({ convergence }) => convergence.state === state);
}

function countsOf(nodes: readonly PackNodeRow[]): string {
  return (['converged', 'waiting', 'blocked', 'unknown'] as const)
    .filter((state) => inState(nodes, state).length > 0)
    .map((state) => `${inState(nodes, state).length} ${state}`)
    .join(', ');
}

function linesOf(nodes: readonly PackNodeRow[]): string[] {
  const applied = nodes.filter(
    ({ status, convergence }) => status === 'applied' && convergence.code !== 'wave',
  );
  const pending = nodes.length - applied.length - nodes.filter(hasFailed).length;
  const rest = pending === 0 ? '' : `; no response from ${pending} yet`;
  return [
    `Applied on ${applied.length} of ${formatPlural(nodes.length, 'node')}${rest}.`,
    `Convergence: ${countsOf(nodes)}.`,
    ...nodes
      .slice(0, LISTED_MAX)
      .map(({ name, convergence: { state, code, reason } }) =>
        code === null ? `  ${name}: ${state}` : `  ${name}: ${state} (${code}): ${reason}`,
      ),
    ...(nodes.length > LISTED_MAX ? ['  For all nodes, run "opsbro packs nodes".'] : []),
  ];
}

function hasFailed({ status, isLive, problem }: PackNodeRow): boolean {
  return problem !== '' && (status !== 'pending' || isLive);
}

function requireApplied(nodes: readonly PackNodeRow[]): void {
  const failed = nodes.filter(hasFailed);
  if (failed.length === 0) return;
  const lines = failed.slice(0, LISTED_MAX).map(({ name, problem }) => `  ${name}: ${problem}`);
  const summary = `The revision is saved, but ${formatPlural(failed.length, 'node')} did not apply it:`;
  throw new AppError('CONFLICT', [summary, ...lines].join('\n'));
}

function requireConverged({ nodes, rollout }: Progress): void {
  const message = `The revision is saved, but has not converged: ${countsOf(nodes) || 'the scope has no nodes'}.`;
  if (inState(nodes, 'blocked').length > 0) throw new ExitError(EXIT_BLOCKED, message);
  if (rollout !== undefined && isOpen(rollout.state))
    throw new ExitError(
      EXIT_UNCONFIRMED,
      `Timed out before the rollout ended. ${nextStep(rollout)}`,
    );
  if (nodes.length === 0 || inState(nodes, 'converged').length < nodes.length)
    throw new ExitError(EXIT_UNCONFIRMED, message);
}
