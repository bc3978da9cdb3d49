import { fetchText } from '@/agent/collectors/network/fetch-text';
import { downFor, type ProbeFinding, type ProbeRun } from '@/agent/collectors/probe/run-probes';
import { type Exposition, readExposition } from './exposition';
import type { ScrapeTarget } from './scrape-targets';

/** A scrape result. It has no exposition if the exporter is down. */
export interface ScrapeFinding extends ProbeFinding {
  readonly exposition?: Exposition;
  /** Time until the response was complete. */
  readonly durationMs?: number;
}

const ACCEPT = 'application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5';

/** @throws {ServiceFault} */
export async function scrape(
  { url }: Pick<ScrapeTarget, 'url'>,
  { nowMs, signal, bytesMax }: ProbeRun & { readonly bytesMax: number },
): Promise<ScrapeFinding> {
  const begunMs = nowMs();
  const { status, headers, text } = await fetchText({
    url,
    headers: { accept: ACCEPT, 'user-agent': 'opsbro' },
    bytesMax,
    signal,
  });
  const durationMs = nowMs() - begunMs;
  if (status !== 200) return downFor(`returned HTTP ${status}`);
  const isOpenMetrics =
    headers['content-type']?.startsWith('application/openmetrics-text') === true;
  // Prevents a truncated response from being accepted as complete.
  if (isOpenMetrics && !/^# EOF\n?$/m.test(text.slice(-6))) {
    return downFor('truncated response: OpenMetrics must end with # EOF');
  }
  const exposition = readExposition(text, isOpenMetrics);
  const [first] = exposition.malformed;
  if (exposition.samples.length === 0 && first !== undefined) {
    return downFor(`response is not in Prometheus text format: ${first}`);
  }
  return { up: 1, exposition, durationMs };
}
