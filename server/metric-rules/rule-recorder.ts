import { keyOf, type Labels } from '@/common/metrics/promql/vector';
import type { TemplateSample } from '@/common/metrics/rules/template-functions';
import { STALE_MARKER } from '@/common/metrics/series/stale-marker';
import { RULE_SOURCE } from '@/server/metrics/prometheus/rule-source';
import type { SampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import { batchOf } from '@/server/metrics/prometheus/series-batch';

/** Stores the output of one group's rules, and marks series that a rule no longer returns as stale. */
export class RuleRecorder {
  readonly #receiver: Pick<SampleReceiver, 'takeFrom'>;
  /** The last output by rule key, then by label key. */
  readonly #written = new Map<string, Map<string, Labels>>();

  constructor(receiver: Pick<SampleReceiver, 'takeFrom'>) {
    this.#receiver = receiver;
  }

  /** @throws {Error} if any sample is rejected */
  async record(ruleKey: string, samples: readonly TemplateSample[], atMs: number): Promise<void> {
    const current = new Map(samples.map(({ Labels }) => [keyOf(Labels), Labels]));
    const before = [...(this.#written.get(ruleKey) ?? [])];
    this.#written.set(ruleKey, current);
    const ended = before
      .filter(([key]) => ![...this.#written.values()].some((written) => written.has(key)))
      .map(([, Labels]) => ({ Labels, Value: STALE_MARKER }));
    const series = [...ended, ...samples].map(({ Labels, Value }) => ({
      labels: Object.entries(Labels),
      times: [atMs],
      values: [Value],
    }));
    if (series.length === 0) return;
    const { problem } = await this.#receiver.takeFrom(RULE_SOURCE, batchOf(series));
    if (problem !== '') throw new Error(`samples were rejected: ${problem}`);
  }

  /** Ends the series of all rules except these. */
  async retain(ruleKeys: { has(key: string): boolean }, atMs: number): Promise<void> {
    for (const key of this.#written.keys()) {
      if (ruleKeys.has(key)) continue;
      await this.record(key, [], atMs);
      this.#written.delete(key);
    }
  }
}
