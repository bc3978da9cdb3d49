import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { STATUS_TEXT_MAX } from '@/common/fleet/collector';
import type {
  CollectContext,
  Collector,
  MissingConfiguration,
  NotEligible,
} from './define-collector';
import type { Flatten, Flattened } from './flatten';
import type { Host } from './host';
import { isRootOfMachine, withDenialHint } from './security-policy';
import { withFoundPort } from './service/found-port';
import { WithheldSecret } from './withheld-secret';

/** A run's validated result. */
export type RunResult =
  | {
      readonly kind: 'data';
      readonly flattened: Flattened;
      readonly failure?: string;
      readonly hasTimeout?: true;
    }
  | NotEligible
  | MissingConfiguration
  | { readonly kind: 'error'; readonly reason: string }
  /** The run timed out and may still be hanging. A late result is discarded. */
  | { readonly kind: 'abandoned' };

export interface CollectorRun {
  /** Settles when the run ends or times out. Never rejects. */
  readonly result: Promise<RunResult>;
  /** Settles when `collect` has really ended, however late. Never rejects. */
  readonly ended: Promise<void>;
  /** Aborts the collector. */
  abort(): void;
}

export interface CollectorRunDeps extends Omit<CollectContext, 'signal'> {
  readonly clock: Clock;
  readonly flatten: Flatten;
}

export const DEFAULT_TIMEOUT_MS = 5_000;

/** Runs a collector once and enforces its timeout, except against a busy loop. */
export function startRun(collector: Collector, deps: CollectorRunDeps): CollectorRun {
  const { clock, flatten, ...context } = deps;
  const controller = new AbortController();
  const outcome = collect(
    collector,
    {
      ...context,
      // Most runs need none, and on Node.js 20 a signal lives until a full garbage collection.
      get signal() {
        return controller.signal;
      },
    },
    flatten,
  );
  const result = new Promise<RunResult>((resolve) => {
    const cancel = clock.after(collector.timeoutMs ?? DEFAULT_TIMEOUT_MS, () => {
      controller.abort();
      resolve({ kind: 'abandoned' });
    });
    void outcome.then((value) => {
      cancel();
      resolve(value);
    });
  });
  return { result, ended: outcome.then(() => undefined), abort: () => controller.abort() };
}

async function collect(
  collector: Collector,
  context: CollectContext,
  flatten: Flatten,
): Promise<RunResult> {
  try {
    const hasPort = context.parameters.defaultPort !== undefined;
    const own = hasPort ? { ...context, parameters: await withFoundPort(context) } : context;
    const { host } = context;
    const attempt = async (): Promise<RunResult> =>
      checkOutcome(await collector.collect(own), flatten);
    const denials = host.denials?.count;
    let result = checkOutcome(await collector.collect(own), flatten);
    if (result.kind === 'not-eligible' && host.denials?.count !== denials)
      result = (await withoutDenial(host, attempt)) ?? result;
    if (result.kind !== 'data' || result.failure === undefined) return result;
    return { ...result, failure: withDenialHint(host, result.failure) };
  } catch (error) {
    // After an ordinary error, checks would stay OK on the previous data.
    if (error instanceof WithheldSecret) {
      const { message: reason } = error;
      return { kind: 'missing-configuration', reason, fix: '', ...factsOf({ problem: reason }) };
    }
    const reason = messageOf(error) || 'failed without an error message';
    return { kind: 'error', reason: withDenialHint(context.host, reason) };
  }
}

/**
 * Repeats a run that found nothing while some collector was denied a file. Only a trace shows which
 * one it was, and tracing every run would slow down an idle agent.
 * @returns `undefined` if denials are to be expected
 * @throws {Error} if it finds nothing again, and is itself denied a file
 */
async function withoutDenial(
  host: Host,
  attempt: () => Promise<RunResult>,
): Promise<RunResult | undefined> {
  if (host.denials === undefined || !isRootOfMachine(host)) return undefined;
  const { value, deniedPath } = await host.denials.trace(attempt);
  if (value.kind === 'not-eligible' && deniedPath !== undefined)
    throw new Error(`Cannot read ${deniedPath}: permission denied`);
  return value;
}

/** Packs are third-party code, so their results are validated. */
function checkOutcome(outcome: unknown, flatten: Flatten): RunResult {
  const { kind, data, reason, fix, facts, failure, hasTimeout } = Object(outcome) as Record<
    string,
    unknown
  >;
  switch (kind) {
    case 'data':
      return {
        kind,
        flattened: flatten(data),
        ...(failure ? { failure: String(failure) } : {}),
        ...(hasTimeout === true && { hasTimeout }),
      };
    case 'not-eligible':
      return { kind, reason: String(reason ?? '') };
    case 'missing-configuration':
      return { kind, reason: String(reason ?? ''), fix: String(fix ?? ''), ...factsOf(facts) };
    default:
      throw new Error(
        `collect must return data, notEligible() or missingConfiguration(); it returned ${
          kind === undefined ? typeof outcome : `the kind ${JSON.stringify(kind)}`
        }`,
      );
  }
}

function factsOf(facts: unknown): Pick<MissingConfiguration, 'facts'> {
  const { limited, problem } = Object(facts) as Record<string, unknown>;
  if (typeof problem === 'string')
    return { facts: { problem: problem.slice(0, STATUS_TEXT_MAX.reason) } };
  return typeof limited === 'string'
    ? { facts: { limited: limited.slice(0, STATUS_TEXT_MAX.reason) } }
    : {};
}
