import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { NodeConvergence } from '@/common/packs/node-convergence';
import type { PackNodeRow } from '@/common/packs/pack-revision';
import { isOpen, type RolloutView } from '@/common/packs/rollout';
import { confirmedText } from '@/common/packs/rollout-text';
import { healthText, isUnhealthy, serviceText } from '@/common/packs/service-health';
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
  healthy: flag('Also require healthy services. Implies --wait. Exits 5 if one is not.'),
  timeout: duration(
    'Time limit. Implies --wait. Default: 10m, plus twice the hold of each wave.',
  ).optional(),
};

interface Options extends LocationOptions, JsonOption, PlanOptions {
  readonly scope: string;
  readonly wait: boolean;
  readonly healthy: boolean;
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
/** With `--wait`, what may still follow once no node is converging. */
const ROLLBACK_MS = 30_000;
const DEPENDENCY_MS = 90_000;
const SERVICE_START_MS = 2 * MINUTE_MS;
const RECHECK_MS = 5_000;
const POLL_MS = 250;
const SLOW_POLL_MS = 1_000;
const LISTED_MAX = 20;
const EXIT_BLOCKED = 3;
const EXIT_UNCONFIRMED = 4;
const EXIT_UNHEALTHY = 5;

export function shouldWait(options: Pick<Options, 'wait' | 'healthy' | 'timeout'>): boolean {
  return options.wait || options.healthy || options.timeout !== undefined;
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
    if (options.json)
      tools.out.json({ ...result, nodes: progress?.nodes, rollout: progress?.rollout });
  }
  const { nodes, rollout } = progress;
  if (rollout?.state === 'undone') throw new AppError('CONFLICT', rollbackText(rollout));
  if (!options.json && nodes.length > 0)
    for (const line of [...linesOf(nodes), ...newFailureLines(rollout)]) tools.out.line(line);
  requireApplied(nodes);
  if (shouldWait(options)) requireConverged(progress);
  if (options.healthy) requireHealthy(nodes);
}

function rollbackText(rollout: RolloutView): string {
  const { revision, unconfirmedRollbacks, undoings } = rollout;
  const left = undoings.filter(({ isLeft }) => isLeft).slice(0, LISTED_MAX);
  const lines = left.map(({ name, rule, text }) => `A change remains on ${name}: ${rule}: ${text}`);
  const reason = [rollout.reason, ...lines].join('\n');
  return unconfirmedRollbacks > 0
    ? `Revision ${revision} was stopped, with its ${confirmedText(rollout)}: ${reason}`
    : `Revision ${revision} was rolled back: ${reason}`;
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
  const isFinal = (reported: Progress): boolean =>
    waits && !isBusy(reported, waits, 0) && graceMs(reported, false) === 0;
  const confirm = async (reported: Progress): Promise<Progress> =>
    isFinal(reported)
      ? { ...reported, nodes: await api.packs.recheck.mutate({ scope }) }
      : reported;
  const isOver = endDetector(options, limitMs);
  const show = (progress: Progress): void => {
    if (waits && !options.json) out.step(waitingText(progress));
  };
  for (;;) {
    const progress = await confirm(await read());
    const elapsedMs = clock.nowMs() - startMs;
    if (isOver(progress, elapsedMs)) {
      out.done();
      return progress;
    }
    show(progress);
    await sleep(isFinal(progress) ? RECHECK_MS : pollMs(elapsedMs));
  }
}

/** @returns a test, to be called with each result in turn, of whether the wait is over */
function endDetector(
  options: Options,
  limitMs: number,
): (progress: Progress, elapsedMs: number) => boolean {
  const waits = shouldWait(options);
  let settled = { dependents: 0, sinceMs: 0 };
  return (progress, elapsedMs) => {
    const isActive = isBusy(progress, waits, elapsedMs);
    // Each host that gets its service may be the one that the next waits for.
    const dependents = progress.nodes.filter(isDependent).length;
    if (isActive || dependents !== settled.dependents) settled = { dependents, sinceMs: elapsedMs };
    const mayChange = waits && elapsedMs - settled.sinceMs < graceMs(progress, options.healthy);
    return elapsedMs >= limitMs || !(isActive || mayChange);
  };
}

/** How long the result may still improve after the last node has stopped converging. */
function graceMs({ nodes, rollout }: Progress, needsHealth: boolean): number {
  if (rollout?.state === 'undone') {
    const live = new Set(nodes.filter(({ isLive }) => isLive).map(({ nodeId }) => nodeId));
    const mayConfirm = rollout.nodes.some(
      ({ nodeId, rollback }) => rollback === 'unconfirmed' && live.has(nodeId),
    );
    return mayConfirm ? ROLLBACK_MS : 0;
  }
  const others = nodes.filter((node) => !isDependent(node));
  if (isStalled(rollout) || inState(others, 'blocked').length > 0) return 0;
  // A service is announced some time after its host has converged.
  if (others.length < nodes.length) return DEPENDENCY_MS;
  return needsHealth && unhealthyLines(nodes).length > 0 ? SERVICE_START_MS : 0;
}

function isDependent({ convergence }: PackNodeRow): boolean {
  return convergence.code === 'dependency';
}

/** A new failure has paused it, as the push asked for. */
function isStalled(rollout: RolloutView | undefined): rollout is RolloutView & { state: 'paused' } {
  if (rollout?.state !== 'paused' || !rollout.plan.pauseOnNewFailure) return false;
  return rollout.nodes.some(({ newFailures }) => newFailures.length > 0);
}

function waitingText({ nodes, rollout }: Progress): string {
  if (rollout?.state === 'waiting') return `Waiting for approval of revision ${rollout.revision}`;
  if (rollout?.state === 'undone') return 'Waiting for the nodes to confirm the rollback';
  if (inState(nodes, 'converged').length === nodes.length && !isOpen(rollout?.state ?? 'done'))
    return 'Waiting for healthy services';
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
  if (isStalled(rollout)) return false;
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
  const later = nodes.filter(({ convergence }) => convergence.code === 'wave').length;
  const pending = nodes.length - applied.length - later - nodes.filter(hasFailed).length;
  const rest = [
    later > 0 ? `; ${later} waiting for the rollout` : '',
    pending > 0 ? `; no response from ${pending} yet` : '',
  ].join('');
  return [
    `Applied on ${applied.length} of ${formatPlural(nodes.length, 'node')}${rest}.`,
    `Convergence: ${countsOf(nodes)}.`,
    ...servicesSummary(nodes),
    ...nodes.slice(0, LISTED_MAX).map(nodeLine),
    ...(nodes.length > LISTED_MAX ? ['  For all nodes, run "opsbro packs nodes".'] : []),
  ];
}

function nodeLine({
  name,
  convergence: { state, code, reason },
  services = [],
}: PackNodeRow): string {
  const status = code === null ? state : `${state} (${code}): ${reason}`;
  return `  ${name}: ${[services.length > 0 ? status.replace(/\.$/, '') : status, ...services.map(serviceText)].join('; ')}`;
}

function servicesSummary(nodes: readonly PackNodeRow[]): string[] {
  const counts = grouped(
    nodes.flatMap(({ services = [] }) => services),
    healthText,
  );
  const parts = [...counts].map(
    ([health, { length }]) =>
      `${length} ${length === 1 ? health : health.replace('needs', 'need')}`,
  );
  return parts.length === 0 ? [] : [`Services: ${parts.join(', ')}.`];
}

function newFailureLines(rollout: RolloutView | undefined): string[] {
  return (rollout?.nodes ?? [])
    .flatMap(({ name, newFailures = [] }) => newFailures.map((text) => `Warning: ${name}: ${text}`))
    .slice(0, LISTED_MAX);
}

function unhealthyLines(nodes: readonly PackNodeRow[]): string[] {
  return nodes.flatMap(({ name, services = [] }) =>
    services.filter(isUnhealthy).map((service) => `  ${name}: ${serviceText(service)}`),
  );
}

function requireHealthy(nodes: readonly PackNodeRow[]): void {
  if (nodes.some(({ services }) => services === undefined))
    throw new ExitError(EXIT_UNCONFIRMED, 'The server does not report service health. Upgrade it.');
  const lines = unhealthyLines(nodes).slice(0, LISTED_MAX);
  const summary = 'All nodes have converged, but not every service is healthy:';
  if (lines.length > 0) throw new ExitError(EXIT_UNHEALTHY, [summary, ...lines].join('\n'));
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
  if (isStalled(rollout)) {
    const next = 'Run "opsbro packs rollout resume" or "abort".';
    throw new ExitError(EXIT_BLOCKED, `Revision ${rollout.revision} is ${rollout.reason}\n${next}`);
  }
  if (inState(nodes, 'blocked').length > 0) throw new ExitError(EXIT_BLOCKED, message);
  if (rollout !== undefined && isOpen(rollout.state))
    throw new ExitError(
      EXIT_UNCONFIRMED,
      `Timed out before the rollout ended. ${nextStep(rollout)}`,
    );
  if (nodes.length === 0 || inState(nodes, 'converged').length < nodes.length)
    throw new ExitError(EXIT_UNCONFIRMED, message);
}
