import { messageOf } from '@/common/base/errors';
import { isUrl } from '@/common/base/parse-url';
import { normalizeMonitor } from '@/common/monitoring/monitor-spelling';
import {
  PROBE_TIMEOUT_MS_LIMIT,
  type ProbeOfType,
  probeDefinition,
} from '@/common/monitoring/probe-definition';
import { fieldsOfOptions, type ProbeOption } from '@/common/monitoring/probe-options';
import type { ProbeType } from '@/common/monitoring/probe-types';
import { type ProbeTarget, readTargets, type TargetForm } from './probe-target';
import { PROBE_TIMEOUT_MS } from './run-probes';

export interface TimedTarget {
  readonly name: string;
  readonly timeoutMs: number;
  readonly slowMs: number;
}

interface ProbeTargetForm<Type extends ProbeType, Prepared> extends Pick<TargetForm, 'options'> {
  readonly type: Type;
  readonly slowMs?: number;
  readonly nameOf?: TargetForm['nameOf'];
  /** Where the pack's defaults differ from a monitor's. */
  readonly defaults?: object;
  readonly prepare: (definition: ProbeOfType<Type>) => Prepared;
}

/** Options whose values cannot be credentials, so errors may quote them. */
const QUOTED = ['expect', 'verify', 'follow', 'type', 'server', 'ca'];
const OPTION_NAMES: Readonly<Record<string, string>> = {
  record: 'type',
  headers: 'header',
  max_redirects: 'follow',
};

/**
 * Reads the `targets` parameter of a probe pack with the schema that monitors use.
 * @throws {Error} naming the target and what was expected
 */
export function readProbeTargets<Type extends ProbeType, Prepared>(
  texts: readonly string[],
  form: ProbeTargetForm<Type, Prepared>,
): (TimedTarget & Prepared)[] {
  const { type, options, nameOf = String, slowMs = 0 } = form;
  const maxMs = PROBE_TIMEOUT_MS_LIMIT;
  return readTargets(texts, {
    parameter: `${type}.targets`,
    options,
    repeatable: ['header', 'json'],
    nameOf,
  }).map((target) => {
    const timed = {
      name: target.name,
      timeoutMs: target.durationMs('timeout', { defaultMs: PROBE_TIMEOUT_MS, maxMs }),
      slowMs: target.durationMs('slow', { defaultMs: slowMs, maxMs }),
    };
    try {
      return { ...timed, ...form.prepare(definitionOf(target, form)) };
    } catch (error) {
      throw target.fault(messageOf(error));
    }
  });
}

function definitionOf<Type extends ProbeType>(
  { target, values, option }: ProbeTarget,
  { type, options, defaults }: ProbeTargetForm<Type, unknown>,
): ProbeOfType<Type> {
  const given = options
    // A pack's threshold may be below a millisecond.
    .filter((name) => name !== 'slow')
    .flatMap((name) => values(name).map((value): ProbeOption => [name, value]));
  const address = type === 'http' && isUrl(target) ? new URL(target).href : target;
  const parsed = probeDefinition.safeParse(
    normalizeMonitor({ ...defaults, ...fieldsOfOptions(type, given), target: address }),
  );
  if (parsed.success) return parsed.data as ProbeOfType<Type>;
  const [issue] = parsed.error.issues;
  const key = String(issue?.path[0]);
  const name = OPTION_NAMES[key] ?? key;
  const place = `${name}=${QUOTED.includes(name) ? option(name) : ''}: `;
  throw new Error(`${name === 'target' ? '' : place}${issue?.message}`);
}
