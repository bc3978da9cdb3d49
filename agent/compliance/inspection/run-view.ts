import type { InstalledPackages } from '@/agent/monitoring/expression/installed-packages';
import type { Clock } from '@/common/base/clock';
import { DirectoryHandles } from '../files/directory-handles';
import { createFileReader, type FileReader } from '../files/file-reader';
import { sharingReads } from '../files/shared-reads';
import type { Accounts } from './accounts';
import { anyFileIn } from './file-watch';
import type { MachineView } from './machine-view';

export interface RunViewDeps {
  readonly clock: Clock;
  readonly machine: MachineView;
  /** The file system root. */
  readonly root: string;
  /** Collects the paths of all inspected files. */
  readonly looked: Set<string>;
  readonly reservedPaths?: MachineView['reservedPaths'];
  readonly isManaged?: MachineView['isManaged'];
  readonly otherClaims?: MachineView['otherClaims'];
}

/** Maximum age of cached reads. */
const RETENTION_MS = 1_000;

/**
 * A cached view of the host for one run: accounts, packages and directory handles. It must be
 * cleared before a change.
 */
export class RunView implements MachineView, AsyncDisposable {
  readonly files: FileReader;
  readonly root: string;
  readonly ask: MachineView['ask'];
  readonly remote: MachineView['remote'];
  readonly windows: MachineView['windows'];
  readonly labels: MachineView['labels'];
  readonly scratchDirectory: string;
  readonly provider: MachineView['provider'];
  readonly preview: MachineView['preview'];
  readonly service: MachineView['service'];
  readonly firewallChain: MachineView['firewallChain'];
  readonly reservedPaths: MachineView['reservedPaths'];
  readonly isManaged: MachineView['isManaged'];
  readonly otherClaims: MachineView['otherClaims'];
  readonly privatePaths: MachineView['privatePaths'];
  readonly fileGuard: MachineView['fileGuard'];
  readonly undeployed: MachineView['undeployed'];
  readonly #deps: RunViewDeps;
  readonly #folders: DirectoryHandles;
  #accounts: Promise<Accounts> | undefined;
  #packages: Promise<InstalledPackages> | undefined;
  #sinceMs: number;

  constructor(deps: RunViewDeps) {
    const { machine, clock, root, looked } = deps;
    this.#deps = deps;
    this.#folders = new DirectoryHandles(root);
    this.#sinceMs = clock.nowMs();
    this.files = noted(
      createFileReader(root, (path) => this.#folders.hold(path)),
      looked,
    );
    this.root = root;
    this.ask = machine.ask;
    this.remote = machine.remote;
    this.windows = machine.windows;
    this.labels = machine.labels;
    this.scratchDirectory = machine.scratchDirectory;
    this.provider = machine.provider;
    this.preview = machine.preview;
    this.service = machine.service;
    this.firewallChain = machine.firewallChain;
    this.reservedPaths = deps.reservedPaths;
    this.isManaged = deps.isManaged;
    this.otherClaims = deps.otherClaims;
    this.privatePaths = machine.privatePaths;
    this.fileGuard = machine.fileGuard;
    this.undeployed = machine.undeployed;
  }

  accounts(): Promise<Accounts> {
    this.#deps.looked.add('/etc/passwd').add('/etc/group');
    this.#accounts ??= this.#deps.machine.accounts();
    return this.#accounts;
  }

  packages(): Promise<InstalledPackages> {
    this.#packages ??= this.#deps.machine.packages();
    return this.#packages;
  }

  /** For rules that are inspected together. Kernel settings, for example, all read sysctl.d. */
  forBatch(): MachineView {
    const { windows, provider, preview, service, firewallChain, reservedPaths } = this;
    return {
      ...{ windows, provider, preview, service, firewallChain, reservedPaths },
      root: this.root,
      ask: this.ask,
      remote: this.remote,
      labels: this.labels,
      scratchDirectory: this.scratchDirectory,
      isManaged: this.isManaged,
      otherClaims: this.otherClaims,
      privatePaths: this.privatePaths,
      fileGuard: this.fileGuard,
      undeployed: this.undeployed,
      files: sharingReads(this.files),
      accounts: () => this.accounts(),
      packages: () => this.packages(),
    };
  }

  /** Clears the cache. Do not call it during an inspection. */
  async forget(): Promise<void> {
    this.#sinceMs = this.#deps.clock.nowMs();
    this.#accounts = undefined;
    this.#packages = undefined;
    await this.#folders.release();
  }

  /** Call before each rule. */
  async refresh(): Promise<void> {
    if (this.#deps.clock.nowMs() - this.#sinceMs >= RETENTION_MS) await this.forget();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.forget();
  }
}

/** Records the path of every read. */
function noted(
  { facts, text, hash, names, link, version }: FileReader,
  looked: Set<string>,
): FileReader {
  const note =
    <Rest extends readonly unknown[], Found>(read: (path: string, ...rest: Rest) => Found) =>
    (path: string, ...rest: Rest): Found => {
      looked.add(path);
      return read(path, ...rest);
    };
  return {
    facts: note(facts),
    text: note(text),
    hash: note(hash),
    names: note((path) => {
      looked.add(anyFileIn(path));
      return names(path);
    }),
    link: note(link),
    version: note(version),
  };
}
