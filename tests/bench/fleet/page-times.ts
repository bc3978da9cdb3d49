import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '../percentile';

const PAGES = ['/', '/nodes', '/checks', '/alerts', '/dashboards'];
const PAUSE_MS = 500;

interface PageTimes {
  readonly times: Record<string, Record<'loads' | 'p50 ms' | 'p95 ms', number>>;
  readonly failures: readonly string[];
}

/** Opens one page after the other, as a person would, until it is stopped. */
export function openPages(url: string, cookie: string) {
  const tookMs = new Map<string, number[]>();
  const failures: string[] = [];
  let isOpening = true;

  async function open(path: string): Promise<string> {
    const askedMs = performance.now();
    const answer = await fetch(`${url}${path}`, { headers: { cookie } });
    const html = await answer.text();
    if (!answer.ok || !html.includes('</html>')) throw new Error(`${path}: ${answer.status}`);
    const name = path.replace(/[a-z2-7]{26}/, '<node>');
    tookMs.set(name, [...(tookMs.get(name) ?? []), performance.now() - askedMs]);
    return html;
  }

  function tryOpen(path: string): Promise<string> {
    return open(path).catch((error: unknown) => {
      failures.push(String(error));
      return '';
    });
  }

  async function openAll(): Promise<void> {
    const node = /\/nodes\/[a-z2-7]{26}/.exec(await tryOpen('/nodes'))?.[0];
    const paths = node === undefined ? PAGES : [...PAGES, node];
    for (let turn = 0; isOpening; turn += 1) {
      await tryOpen(paths[turn % paths.length] ?? '/');
      await sleep(PAUSE_MS);
    }
  }
  const opening = openAll();

  return {
    async stop(): Promise<PageTimes> {
      isOpening = false;
      await opening;
      const all = [...tookMs.values()].flat();
      const rows = [...tookMs, ['all', all] as const].map(([path, times]) => {
        const at = (share: number) => Math.round(percentile(times, share));
        return [path, { loads: times.length, 'p50 ms': at(0.5), 'p95 ms': at(0.95) }];
      });
      return { times: Object.fromEntries(rows), failures };
    },
  };
}
