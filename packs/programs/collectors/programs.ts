import {
  type CollectContext,
  defineCollector,
  notEligible,
} from '@/agent/collectors/define-collector';
import { type Finding, findingOf } from '@/agent/collectors/findings';
import { describeReceived, readName } from '@/agent/collectors/listener/received-name';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import type { Sample } from '@/agent/collectors/report-sink';
import { truncationOf } from '@/agent/collectors/service/program-output';
import { each, fact, gauge, group, received } from '@/agent/collectors/shape';
import { messageOf } from '@/common/base/errors';
import { readProgramOutput, VALUES_MAX } from '../program-output';
import { type Program, readPrograms } from '../read-programs';

const AT_ONCE = 4;

interface Run {
  readonly name: string;
  readonly durationMs: number;
  readonly samples: readonly Sample[];
  /** Why values are missing. */
  readonly problem?: string;
}

/** Collects custom metrics from the output of programs. */
export default defineCollector({
  name: 'programs',
  summary: 'Metrics from custom programs and scripts.',
  intervalMs: 60_000,
  timeoutMs: 320_000,
  fix: 'Fix the programs.programs parameter. For its format, run: opsbro packs show programs',
  shape: {
    runs: each(
      'program',
      group({
        values: gauge('count', 'Number of values returned.'),
        duration_ms: gauge('ms', 'Run time.'),
      }),
    ),
    results: fact<Finding[]>('Result of each program: name, state and text.'),
    failed: fact<string[]>('Programs that returned no metrics or lost values, with reasons.'),
    values: received('Metrics by program and name.'),
  },
  async collect(context) {
    const { parameters } = context;
    const programs = readPrograms(parameters.texts('programs'));
    if (programs.length === 0) return notEligible('parameter programs.programs is not set');
    const runs = await mapConcurrently(AT_ONCE, programs, (program) => runOne(program, context));
    const samples = runs.flatMap((run) => run.samples);
    const entries = runs.map(({ name, durationMs, samples: { length } }) => {
      return [name, { values: length, duration_ms: durationMs }] as const;
    });
    return {
      kind: 'data',
      data: {
        runs: Object.fromEntries(entries),
        results: runs.map(({ name, problem }) =>
          findingOf(name, `${name} returned metrics`, {
            warnings: problem === undefined ? [] : [problem],
          }),
        ),
        failed: runs.flatMap(({ name, problem }) =>
          problem === undefined ? [] : [`${name}: ${problem}`],
        ),
        values: { current: samples, updates: samples },
      },
    };
  },
});

async function runOne(
  { name, words }: Program,
  { host, parameters, signal }: CollectContext,
): Promise<Run> {
  const begunMs = host.nowMs();
  const end = await host.run(words, { timeoutMs: parameters.whole('timeout_s') * 1_000, signal });
  const durationMs = host.nowMs() - begunMs;
  const failed = (problem: string) => ({
    name,
    durationMs,
    samples: [],
    problem: problem + (host.sandboxHint?.(words, end) ?? ''),
  });
  if (end.is === 'failed') return failed(end.reason);
  const truncation = truncationOf(end.stdout);
  try {
    const { samples, problems } = samplesOf(name, end.stdout);
    if (truncation !== undefined) problems.unshift(truncation);
    if (problems.length > 0)
      return { name, durationMs, samples, problem: problems.slice(0, 3).join('; ') };
    if (samples.length > 0) return { name, durationMs, samples };
    const detail = end.stderr.trim().slice(0, 200);
    return failed(`exit code ${end.code} and no metrics${detail === '' ? '' : `: ${detail}`}`);
  } catch (error) {
    return failed(truncation ?? `invalid JSON output: ${messageOf(error).slice(0, 200)}`);
  }
}

/** For duplicate names, the last value wins. */
function samplesOf(program: string, output: string): { samples: Sample[]; problems: string[] } {
  const problems: string[] = [];
  const values = readProgramOutput(output, VALUES_MAX + 1, (problem) => problems.push(problem));
  if (values.length > VALUES_MAX) problems.push(`only the first ${VALUES_MAX} values are stored`);
  const samples = new Map<string, Sample>();
  for (const { name: printed, value, unit, kind } of values.slice(0, VALUES_MAX)) {
    const name = readName(`${program}.${printed}`, []);
    const quoted = JSON.stringify(printed.slice(0, 60));
    if (typeof name === 'string') {
      problems.push(`the name ${quoted} is too long`);
      continue;
    }
    if (samples.has(name.path)) {
      problems.push(
        `${quoted} overwrites ${name.path} (use unique ASCII names, quoted if they contain spaces)`,
      );
    }
    const help = `Printed by the program ${program}.`;
    const series = describeReceived('programs.values', name, { unit, kind, help });
    samples.set(name.path, { series, value });
  }
  return { samples: [...samples.values()], problems };
}
