import type { CollectorParameters } from '@/agent/collectors/define-collector';
import { checkAddress, type ListenAddress } from '@/agent/collectors/listener/listen-address';
import { MINUTE_MS } from '@/common/base/duration';
import type { StatsdWindowOptions } from './statsd-window';

export interface StatsdSettings extends StatsdWindowOptions {
  readonly at: ListenAddress;
  readonly linesPerSecondMax: number;
}

/** @throws {Error} naming the parameter and what was expected */
export function readSettings(parameters: CollectorParameters): StatsdSettings {
  const address = parameters.text('address');
  checkAddress(address, 'statsd.address');
  return {
    at: { address, port: parameters.whole('port') },
    linesPerSecondMax: parameters.whole('lines_per_second'),
    perSenderMax: parameters.whole('series_max'),
    idleMs: parameters.whole('idle_minutes') * MINUTE_MS,
    percentiles: parameters.texts('percentiles').map(readPercentile),
  };
}

function readPercentile(text: string): number {
  const percent = Number(text);
  if (percent > 0 && percent < 100) return percent;
  const found = JSON.stringify(text.slice(0, 80));
  throw new Error(`statsd.percentiles: expected numbers between 0 and 100, found ${found}.`);
}
