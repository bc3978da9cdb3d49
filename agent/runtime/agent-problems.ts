import { basename, dirname } from 'node:path';
import type { PackTree } from '@/agent/packs/pack-tree';
import type { Monitoring } from './monitoring';

/** Something that keeps the agent from monitoring its host. */
export interface AgentProblem {
  readonly name: string;
  readonly problem: string;
  /** The output once the problem has ended. */
  readonly resolved: string;
}

export interface AgentProblemSources {
  readonly tree: PackTree;
  readonly monitoring: Pick<Monitoring, 'checks' | 'detection'>;
  /** The server's error, by check. */
  readonly rejectedChecks: ReadonlyMap<string, string>;
  readonly zone: string;
  /** Empty while Raft works or is not used. */
  readonly raftProblem: string;
  readonly uptimeMs: number;
}

/** Until then, a detector may not have run, or a module not have started. */
const STARTING_MS = 30_000;

/** The items of the check `system.agent`. */
export function agentProblems(sources: AgentProblemSources): AgentProblem[] {
  const { zone, raftProblem: problem } = sources;
  const raft = {
    name: `Raft in ${zone}`,
    problem,
    resolved: `Raft in ${zone} is no longer failing`,
  };
  const found = [
    ...invalidFiles(sources),
    ...failingDetectors(sources),
    ...rejectedReports(sources),
    ...(problem === '' ? [] : [raft]),
  ];
  const earlier = sources.uptimeMs < STARTING_MS ? openProblems(sources) : [];
  return [...found, ...earlier.filter(({ name }) => !found.some((one) => one.name === name))];
}

function openProblems({ monitoring }: AgentProblemSources): AgentProblem[] {
  return monitoring.checks
    .itemsOfKind('agent-problem')
    .filter(({ state }) => state === 'warning')
    .map(({ name, output }) => ({
      name,
      problem: output,
      resolved: `${name} is no longer failing`,
    }));
}

/** A check that stopped loading reports the error itself, but that does not end an open problem. */
function invalidFiles(sources: AgentProblemSources): AgentProblem[] {
  const { tree, monitoring } = sources;
  if (tree.faults.length === 0) return [];
  const open = new Set(openProblems(sources).map(({ name }) => name));
  const reported = monitoring.checks.unloadedPaths();
  const problems = new Map<string, AgentProblem>();
  for (const { pack, path, message } of tree.faults) {
    const name = [...new Set([pack, basename(dirname(path)), basename(path)])].join('/');
    if ((reported.has(path) && !open.has(name)) || problems.has(name)) continue;
    const problem = `${name} does not load: ${message}`;
    problems.set(name, { name, problem, resolved: `${name} no longer has an error` });
  }
  return [...problems.values()];
}

/** The checks of the groups that it last found may no longer be the right ones. */
function failingDetectors({ monitoring }: AgentProblemSources): AgentProblem[] {
  return monitoring.detection.failing().map(({ id, reason }) => ({
    name: `detector ${id}`,
    problem: `detector ${id} is failing, and keeps its last groups: ${reason}`,
    resolved: `detector ${id} is no longer failing`,
  }));
}

function rejectedReports({ rejectedChecks, monitoring }: AgentProblemSources): AgentProblem[] {
  if (rejectedChecks.size === 0) return [];
  const check = monitoring.checks.definitions().find(({ id }) => rejectedChecks.has(id));
  if (check === undefined) return [];
  const problem = `the server rejects some reports, so its status of ${check.id} is outdated: ${rejectedChecks.get(check.id)}`;
  return [{ name: 'reports', problem, resolved: 'the server accepts all reports again' }];
}
