import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { type Descendant, findDescendants, listProcesses } from './descendants';
import { addToOwner, setOwner } from './owner';
import { recordProcessState } from './process-state';
import { type Resource, watchResources } from './resources';
import { listTemporaryFiles } from './temporary-directory';

/** How long a resource may take to end. Only a leak waits this long. */
const ENDING_MS_MAX = Number(process.env.OPSBRO_TEST_LEAK_WAIT_MS ?? 20_000);
const POLL_MS = 5;
/** Ended resources are dropped after this many new ones. */
const PRUNE_COUNT = 1_000;

watchResources(addToOwner);

/** A test file or a test. Owns everything that is created between its construction and `end`. */
export class Scope {
  readonly #parent: Scope | undefined;
  readonly #directory: string;
  readonly #olderFiles: Set<string>;
  readonly #olderProcesses: ReadonlySet<string>;
  readonly #restoreState = recordProcessState();
  readonly #children: Resource[] = [];
  #resources: Resource[] = [];
  #pruneAt = PRUNE_COUNT;

  /** @param directory the value of `TMPDIR` */
  constructor(directory: string, parent?: Scope) {
    this.#parent = parent;
    this.#directory = directory;
    this.#olderFiles = new Set(listTemporaryFiles(directory));
    this.#olderProcesses = parent ? parent.#olderProcesses : new Set(listProcesses());
    setOwner(this);
  }

  add(resource: Resource): void {
    if (resource.child !== undefined) this.#children.push(resource);
    if (this.#resources.push(resource) !== this.#pruneAt) return;
    // A resource is not yet initialised when it is reported.
    queueMicrotask(() => {
      this.#pruneAt = this.#alive().length + PRUNE_COUNT;
    });
  }

  /** Describes each leak, and stops the timers and processes among them. */
  async end(): Promise<string[]> {
    const changes = this.#restoreState();
    const working = this.#alive().filter((resource) => resource.status() === 'working');
    const leaks = working.map(describe);
    for (const resource of working) resource.stop?.();
    const descendants = await this.#settle();
    for (const resource of this.#alive()) {
      if (!working.includes(resource)) leaks.push(describe(resource));
      resource.stop?.();
    }
    for (const descendant of descendants) leaks.push(this.#stopDescendant(descendant));
    setOwner(this.#parent);
    return [...leaks, ...this.#newFiles(), ...changes];
  }

  #alive(): readonly Resource[] {
    this.#resources = this.#resources.filter((resource) => resource.status() !== 'ended');
    return this.#resources;
  }

  /** Waits for resources that are ending, and returns the descendants that remain. */
  async #settle(): Promise<readonly Descendant[]> {
    const deadlineMs = performance.now() + ENDING_MS_MAX;
    for (;;) {
      // The event loop closes handles after it runs immediates, which needs a second turn.
      for (let turn = 0; turn < 2 && this.#alive().length > 0; turn += 1) await nextTurn();
      const descendants = this.#descendants();
      const isEnding = this.#alive().some((resource) => resource.status() !== 'open');
      if (!isEnding && descendants.length === 0) return [];
      if (performance.now() > deadlineMs) return descendants;
      await sleep(POLL_MS);
    }
  }

  /** `spawnSync` is not reported, so the end of a file always searches. */
  #descendants(): readonly Descendant[] {
    if (this.#parent !== undefined && this.#children.length === 0) return [];
    const sessions = new Set(this.#children.flatMap(({ child }) => child?.pid ?? []));
    return findDescendants(this.#olderProcesses, sessions, `TMPDIR=${this.#directory}`);
  }

  #stopDescendant({ pid, command, session }: Descendant): string {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It has just exited.
    }
    const ancestor = this.#children.find(({ child }) => child?.pid === session);
    return `descendant process ${pid} (${command})${ancestor ? `\n${ancestor.origin}` : ''}`;
  }

  #newFiles(): string[] {
    const names = listTemporaryFiles(this.#directory).filter((name) => !this.#olderFiles.has(name));
    const parent = this.#parent;
    if (parent !== undefined) for (const name of names) parent.#olderFiles.add(name);
    return names.map((name) => `temporary file ${name}`);
  }
}

function describe(resource: Resource): string {
  return `${resource.name()}\n${resource.origin}`;
}
