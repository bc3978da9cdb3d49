import { tmpdir } from 'node:os';
import { truncationOf } from '@/agent/collectors/service/program-output';
import {
  createPackagesReader,
  type InstalledPackages,
} from '@/agent/monitoring/expression/installed-packages';
import { isContainerAgent, unavailableInContainer } from '@/agent/platform/container';
import type { PluginExit } from '@/agent/platform/plugin-process';
import type { FileGuard } from '@/agent/platform/private-files';
import { hasSelinux } from '@/agent/platform/selinux';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import { systemClock } from '@/common/node/system-clock';
import type { OtherClaims } from '../definitions/claims';
import { createFileReader, type FileReader } from '../files/file-reader';
import type { Change } from '../planning/change';
import { createLabelReader, type LabelReader } from '../selinux/label-reader';
import { type Accounts, readAccounts } from './accounts';
import { previewChange, type SimulatedChange } from './packages/simulate-change';
import type { ProviderReader } from './packages/simulated-providers';
import { createProviderReader } from './packages/virtual-packages';
import { type AskProgram, cachingAnswers } from './program-answers';
import { RemoteLookups } from './remote-lookups';
import { findServiceManager, type ServiceFacts } from './service-managers';
import { createWindowsMachine, type WindowsMachine } from './windows-machine';

/** The rules' view of the host. It is read-only, so an audit cannot change anything. */
export interface MachineView {
  readonly files: FileReader;
  /** The file system root; a temporary directory in tests. */
  readonly root: string;
  /** Asks a program for its effective configuration. */
  readonly ask: AskProgram;
  readonly remote: Pick<RemoteLookups, 'ask'>;
  /** Where an inspection may stage files for a program. */
  readonly scratchDirectory: string;
  /** Set only on Windows. */
  readonly windows?: WindowsMachine | undefined;
  /** Set only where SELinux is enabled. */
  readonly labels?: LabelReader | undefined;
  /** With `labels`: receives a path that the rule would create, to compare its label with the policy. */
  readonly requireLabel?: ((path: string) => void) | undefined;
  /** In a pass: the paths that its rules create, and that must not be directories beforehand. */
  readonly reservedPaths?: (() => readonly string[]) | undefined;
  /** In a pass: whether a rule manages the content or the existence of a path. */
  readonly isManaged?: ((path: string) => Promise<boolean>) | undefined;
  /** In a pass: the claims of the rules, including the inspected one. */
  readonly otherClaims?: (() => Promise<OtherClaims>) | undefined;
  /** The files and directories with OpsBro's keys, settings and state. */
  readonly privatePaths: readonly string[];
  /** Refuses to open OpsBro's own files and those with secrets. */
  readonly fileGuard?: FileGuard | undefined;
  /** Set if the rules are a draft from the server, or files that `opsbro compliance check` reads. */
  readonly undeployed?: 'preview' | 'check' | undefined;
  /**
   * Set in a restricted preview, where it ends the inspection. Call it before reading content
   * other than through this view.
   * @param what completes "this preview may not"
   */
  readonly refuse?: ((what: string) => never) | undefined;
  accounts(): Promise<Accounts>;
  /** Looks up currently installed packages by name. */
  packages(): Promise<InstalledPackages>;
  /** An installed package that provides a virtual package. */
  readonly provider: ProviderReader;
  /** Adds a package command's effect on other packages. For plans, not for inspections. */
  preview(change: Change): Promise<SimulatedChange>;
  /** A service's status; `undefined` without a supported service manager. */
  service(name: string): Promise<ServiceFacts | undefined>;
  /**
   * The output of `nft --stateless --handle list chain`; `undefined` if the chain or nft does not exist.
   * @throws {AppError} INVALID if the chain cannot be listed completely
   */
  firewallChain(words: readonly string[]): Promise<string | undefined>;
}

export interface MachineViewDeps {
  /** The file system root; a temporary directory in tests. */
  readonly root: string;
  readonly run: (words: readonly string[], timeoutMs: number) => Promise<PluginExit>;
  /** Default: the system's temporary directory. */
  readonly scratchDirectory?: string;
  /** For queries that the service's sandbox denies. Default: `run`. */
  readonly runPrivileged?: MachineViewDeps['run'];
  readonly privatePaths?: MachineView['privatePaths'];
  readonly fileGuard?: FileGuard;
  readonly clock?: Pick<Clock, 'nowMs'>;
  readonly undeployed?: MachineView['undeployed'];
}

const ASK_MS = 10_000;

export function createMachineView({
  root,
  run,
  runPrivileged = run,
  scratchDirectory = tmpdir(),
  privatePaths = [],
  fileGuard,
  undeployed,
  clock = systemClock,
}: MachineViewDeps): MachineView {
  const files = createFileReader(root);
  const packages = createPackagesReader((path) => (root === '/' ? path : `${root}${path}`), run);
  const ask = (words: readonly string[]) => run(words, ASK_MS);
  const windows = isWindows ? createWindowsMachine(ask) : undefined;
  const caching = (): AskProgram =>
    cachingAnswers(
      (words, options) =>
        (options?.isPrivileged ? runPrivileged : run)(words, options?.timeoutMs ?? ASK_MS),
      () => systemClock.nowMs(),
    );
  return {
    files,
    root,
    ask: caching(),
    labels: hasSelinux(root) ? createLabelReader({ root, files, ask: caching() }) : undefined,
    remote: new RemoteLookups(() => clock.nowMs()),
    windows,
    scratchDirectory,
    privatePaths,
    fileGuard,
    undeployed,
    accounts: () => readAccounts(files),
    packages,
    provider: createProviderReader({ root, run }),
    preview: (change) => previewChange(change, run),
    async service(name) {
      if (windows !== undefined) return windows.service(name);
      const manager = await findServiceManager(files);
      return manager?.facts(name, { files, ask });
    },
    async firewallChain(words) {
      if (isContainerAgent) throw new AppError('INVALID', unavailableInContainer('nftables'));
      const list = ['nft', '--stateless', '--handle', 'list', 'chain'];
      const end = await runPrivileged([...list, ...words], ASK_MS);
      return chainText(end, words.join(' '));
    },
  };
}

function chainText(end: PluginExit, chain: string): string | undefined {
  const invalid = (reason: string) =>
    new AppError('INVALID', `nft cannot list the chain ${chain}: ${reason}`);
  if (end.is === 'failed') {
    if (end.reason.includes('ENOENT')) return undefined;
    throw invalid(end.reason);
  }
  if (end.code === 0) {
    const truncation = truncationOf(end.stdout);
    if (truncation === undefined) return end.stdout;
    throw invalid(`${truncation}; use a smaller chain`);
  }
  if (end.stderr.includes('No such file or directory')) return undefined;
  if (end.stderr.includes('Operation not permitted'))
    throw invalid(
      'operation not permitted; the agent needs root with CAP_NET_ADMIN, or "opsbro agent service-install" to update its service',
    );
  throw invalid(end.stderr.trim().slice(-300) || `exit code ${end.code}`);
}
