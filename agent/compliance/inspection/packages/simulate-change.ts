import { truncationOf } from '@/agent/collectors/service/program-output';
import { AppError } from '@/common/base/errors';
import type { RunCommandDeps } from '../../applying/run-command';
import type { Change, CommandChange, PackageSimulation } from '../../planning/change';
import { MANAGERS } from './package-managers';
import type { Transaction } from './simulation-output';

type Run = RunCommandDeps['run'];

/** A change with its effect on other packages, and why it would be refused. */
export interface SimulatedChange {
  readonly change: Change;
  readonly refusal?: string;
}

const PREVIEW_MS = 20_000;
const OUTPUT_LENGTH_MAX = 500;

/** For a plan: simulates a package command on the host's present index. Other changes pass through. */
export async function previewChange(change: Change, run: Run): Promise<SimulatedChange> {
  if (change.is !== 'command' || change.simulation === undefined) return { change };
  const { simulation } = change;
  const found = await simulate(simulation, () => run(simulation.offlineWords, PREVIEW_MS));
  if (typeof found !== 'string') return withTransaction(change, simulation, found);
  const effect = 'other packages are unknown; it is simulated again before it runs';
  return { change: { ...change, effect } };
}

/**
 * Call immediately before applying a change, when the package index is up to date.
 * @returns the change with its effect on other packages
 * @throws {AppError} CONFLICT with the packages that may not be removed; INVALID if they are unknown
 */
export async function approveChange(change: Change, run: Run): Promise<Change> {
  if (change.is !== 'command' || change.simulation === undefined) return change;
  const { simulation, timeoutMs, object } = change;
  const found = await simulate(simulation, () => run(simulation.words, timeoutMs));
  if (typeof found === 'string') {
    // apt's command limits removals itself, and may succeed once another apt has finished.
    if (simulation.manager === 'apt') return change;
    throw new AppError('INVALID', `the simulation for ${object} failed: ${found}`);
  }
  const simulated = withTransaction(change, simulation, found);
  if (simulated.refusal !== undefined) throw new AppError('CONFLICT', simulated.refusal);
  return simulated.change;
}

/** @returns the reason if it fails */
export async function simulate(
  { manager }: PackageSimulation,
  run: () => ReturnType<Run>,
): Promise<Transaction | string> {
  const end = await run();
  if (end.is === 'failed') return end.reason;
  const { simulator, okCodes } = MANAGERS.find(({ name }) => name === manager) ?? {};
  const output = `${end.stdout}\n${end.stderr}`;
  return (
    truncationOf(output) ??
    simulator?.read(output, okCodes?.includes(end.code) ? 0 : end.code) ??
    output.trim().slice(-OUTPUT_LENGTH_MAX)
  );
}

function withTransaction(
  change: CommandChange,
  { packages, removable }: PackageSimulation,
  { installs, removes }: Transaction,
): SimulatedChange {
  const except = (names: readonly string[], known: readonly string[]): string =>
    [...new Set(names)]
      .filter((name) => !known.includes(name))
      .sort()
      .join(', ');
  const [installed, removed] = [except(installs, packages), except(removes, packages)];
  const effect = [
    removed && `also removes ${removed}`,
    installed && `also installs or upgrades ${installed}`,
  ]
    .filter(Boolean)
    .join('; ');
  const refused = removable === 'any' ? '' : except(removes, removable);
  const refusal = `changing ${change.object} would remove ${refused}; to allow this, list them in allow_removal`;
  return { change: { ...change, effect }, ...(refused && { refusal }) };
}
