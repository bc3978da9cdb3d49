import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { connectServer } from '@/agent/uplink/server-link';
import { systemClock } from '@/common/node/system-clock';
import type { Report } from '@/common/protocol/report';
import V8_FLAGS from '@/server/v8-flags.json' with { type: 'json' };

/** Baseline for the cost of receiving reports: a tRPC server that discards them. */
export async function startBareTrpc(connections: number) {
  const child = fork(join(import.meta.dirname, 'bare-trpc-program.ts'), {
    execArgv: [...process.execArgv, ...V8_FLAGS],
  });
  const [port] = await once(child, 'message');
  const links = Array.from({ length: connections }, () =>
    connectServer(`ws://127.0.0.1:${port}`, systemClock),
  );
  return {
    pid: child.pid ?? 0,
    /** One for each connection. */
    senders: links.map((link) => (report: Report) => link.report(report)),
    stop: async () => void child.kill(),
  };
}
