import { sh, type TestHost } from '../hosts/support/host';

/** One garbage collection, as V8 traced it. */
export interface Collection {
  readonly atMs: number;
  readonly isFull: boolean;
  readonly beforeMb: number;
  readonly afterMb: number;
}

const UNIT = 'opsbro-agent.service';
/** The single executable accepts no V8 flags, so a preloaded script turns the trace on. */
const PRELOAD = `const v8 = require('node:v8');
v8.setFlagsFromString('--trace-gc');
console.log('heap limit', v8.getHeapStatistics().heap_size_limit);`;
const TRACE = /^([\d.]+) .* ms: (Scavenge|Mark-\w+)[^\d]*([\d.]+) \([\d.]+\) -> ([\d.]+) /;

/** Restarts the installed agent with V8's trace of its collections, and its other flags unchanged. */
export async function traceHeap(host: TestHost): Promise<void> {
  const environment = await sh(host, `systemctl show --value --property Environment ${UNIT}`);
  const options = /NODE_OPTIONS=([^"]*)/.exec(environment)?.[1] ?? '';
  await sh(
    host,
    `set -e
cat >/etc/trace-heap.cjs <<'END'\n${PRELOAD}\nEND
mkdir -p /etc/systemd/system/${UNIT}.d
cat >/etc/systemd/system/${UNIT}.d/trace-heap.conf <<'END'
[Service]
Environment="NODE_OPTIONS=${options} --require=/etc/trace-heap.cjs"
LogRateLimitIntervalSec=0
END
systemctl daemon-reload
systemctl restart ${UNIT}`,
  );
}

export async function readHeapLog(host: TestHost, sinceMs: number) {
  const since = `--since=@${Math.floor(sinceMs / 1_000)}`;
  const text = await sh(host, `journalctl --unit ${UNIT} --output=short-unix ${since}`);
  const collections = text.split('\n').flatMap((line): Collection[] => {
    const [, seconds, kind, before, after] = TRACE.exec(line) ?? [];
    if (kind === undefined) return [];
    const sizes = { beforeMb: Number(before), afterMb: Number(after) };
    return [{ atMs: Number(seconds) * 1_000, isFull: kind !== 'Scavenge', ...sizes }];
  });
  return { collections, heapCrashes: text.match(/heap out of memory/g)?.length ?? 0 };
}

/** The limit that the running agent has, as V8 reports it. */
export async function heapLimitMb(host: TestHost): Promise<number> {
  const line = await sh(host, `journalctl --unit ${UNIT} --grep '^heap limit' -n 1 -o cat`);
  return Math.round(Number(/\d+/.exec(line)?.[0]) / 1_048_576);
}
