import { createHook } from 'node:async_hooks';
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { isProjectFrame, Origin } from './origin';

/**
 * - `ended`: closed, or managed by Node.js or a library.
 * - `ending`: may end without further action, so the guard waits for it.
 * - `open`: a leak, unless it ends together with the resources that are ending.
 * - `working`: a leak even if it ends soon, because it raced with the test's clean-up.
 */
type Status = 'ended' | 'ending' | 'open' | 'working';

export interface Resource {
  readonly origin: Origin;
  name(): string;
  status(): Status;
  /** Stops a leaked resource, so that it cannot affect later tests. */
  stop?(): void;
  /** Set for a child process. */
  readonly child?: ChildProcess;
}

/**
 * Reports each timer, process, handle and file operation that this thread creates. Vitest's
 * `detectAsyncLeaks` fails no test, ignores sockets and unreferenced timers, and captures a stack
 * for every promise.
 */
export function watchResources(created: (describe: () => Resource) => void): void {
  const callbacks = {
    init(id: number, type: string, _trigger: number, resource: object) {
      if (type === 'PROMISE') return;
      const describe = TYPES[type];
      if (describe !== undefined) created(() => describe(resource as never, new Origin(), id));
    },
    before: (id: number) => void unanswered.delete(id),
    // Saves a call per promise, on versions of Node.js that have this option.
    trackPromises: false,
  };
  createHook(callbacks).enable();
  subscribe('child_process', (message) => {
    created(() => childProcess((message as { process: ChildProcess }).process, new Origin()));
  });
  const kill = process.kill.bind(process);
  process.kill = (pid, signal) => {
    if (signal !== 0) signalled.add(Math.abs(pid));
    return kill(pid, signal);
  };
}

/** The processes and process groups that were passed to `process.kill`. */
const signalled = new Set<number>();

/** By the resource types of `node:async_hooks`. */
const TYPES: Record<string, (resource: never, origin: Origin, id: number) => Resource> = {
  Timeout: timer,
  FSREQCALLBACK: fileOperation,
  FSREQPROMISE: fileOperation,
  // These close within one turn of the event loop.
  TCPSERVERWRAP: handle('TCP server', 'open'),
  PIPESERVERWRAP: handle('Unix socket server', 'open'),
  UDPWRAP: handle('UDP socket', 'open'),
  FSEVENTWRAP: handle('file watcher', 'open'),
  STATWATCHER: handle('file watcher', 'open'),
  // These may be waiting for their other end.
  TCPWRAP: handle('TCP socket', 'ending'),
  PIPEWRAP: handle('pipe or Unix socket', 'ending'),
  WORKER: handle('worker thread', 'ending'),
};

/** esbuild keeps one service process for all builds, and the standard streams open on first use. */
function isPermanent({ caller, frames }: Origin): boolean {
  return (
    caller.includes('/node_modules/esbuild/') ||
    frames.some((frame) => frame.includes('node:internal/bootstrap/switches/'))
  );
}

interface Timeout extends NodeJS.Timeout {
  readonly _destroyed: boolean;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
}

function timer(timeout: Timeout, origin: Origin): Resource {
  function status(): Status {
    if (timeout._destroyed) return 'ended';
    const caller = origin.frames.find((frame) => !/node:(internal\/)?timers/.test(frame));
    if (isProjectFrame(caller ?? '')) return 'open';
    // Node.js and libraries keep unreferenced timers for their caches and connection pools.
    if (!timeout.hasRef() || /\/node_modules\/@?vitest\//.test(origin.caller)) return 'ended';
    return origin.frames.some(isProjectFrame) ? 'open' : 'ended';
  }
  return {
    origin,
    name: () => `${timeout._repeat === null ? 'timer' : 'interval'} of ${timeout._idleTimeout} ms`,
    status,
    stop: () => clearTimeout(timeout),
  };
}

const WRITES =
  /\b(appendFile|chmod|chown|copyFile|f?(data)?sync|link|mkdir|mkdtemp|rename|rm|rmdir|symlink|f?truncate|unlink|utimes|write\w*|WriteStream\S*)\b.* \(node:/;

/** The IDs of file operations without a result. A request stays active while its callback runs. */
const unanswered = new Set<number>();

function fileOperation(request: object, origin: Origin, id: number): Resource {
  unanswered.add(id);
  const isWrite = () =>
    !/\bclose\b/.test(origin.frames[0] ?? '') && origin.frames.some((frame) => WRITES.test(frame));
  // Node.js does not list the jobs that open, write and close a file in one step.
  const isActive = () =>
    activeRequests().includes(request) || /InOneRoundTrip/.test(origin.frames[0] ?? '');
  function status(): Status {
    if (!unanswered.has(id) || !isActive()) return 'ended';
    if (/\/node_modules\/@?vite(st)?\//.test(origin.caller)) return 'ended';
    return isWrite() ? 'working' : 'ending';
  }
  return { origin, name: () => (isWrite() ? 'file write' : 'file operation'), status };
}

/** `process.getActiveResourcesInfo` returns only the types of these. */
function activeRequests(): readonly object[] {
  return (process as unknown as { _getActiveRequests(): object[] })._getActiveRequests();
}

interface Handle {
  ref(): void;
  unref(): void;
  hasRef(): boolean | undefined;
}

function handle(name: string, whileOpen: Status) {
  return (wrap: Handle, origin: Origin): Resource => ({
    origin,
    name: () => name,
    status: () => (isOpen(wrap) && !isPermanent(origin) ? whileOpen : 'ended'),
  });
}

/** A closed handle cannot be referenced. */
function isOpen(wrap: Handle): boolean {
  // An HTTP agent reports a reused socket again, in a wrapper without these methods.
  if (typeof wrap.hasRef !== 'function') return false;
  if (wrap.hasRef()) return true;
  wrap.ref();
  const isReferenced = wrap.hasRef() === true;
  wrap.unref();
  return isReferenced;
}

function childProcess(child: ChildProcess, origin: Origin): Resource {
  function status(): Status {
    const { pid, exitCode, signalCode } = child;
    if (pid === undefined || exitCode !== null || signalCode !== null) return 'ended';
    if (isPermanent(origin)) return 'ended';
    return child.killed || signalled.has(pid) ? 'ending' : 'working';
  }
  return {
    origin,
    child,
    name: () =>
      `process ${child.pid} (${child.spawnargs.join(' ').replace(/\s+/g, ' ').slice(0, 200)})`,
    status,
    stop: () => child.kill('SIGKILL'),
  };
}
