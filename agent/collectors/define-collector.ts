import type { PackService } from '@/common/base/pack-service';
import type { AccountInventory } from '@/common/fleet/host-account';
import type { AgentView } from './agent-view';
import type { CollectorMemory } from './collector-memory';
import type { Host } from './host';
import type { AcquireResource } from './open-resources';
import { group, type Shape, type Spec, type ValuesOf } from './shape';

/**
 * The monitored component is absent from this host, which is not an error. `reason` names what was
 * looked for.
 */
export interface NotEligible {
  readonly kind: 'not-eligible';
  readonly reason: string;
}

/** The collector needs configuration, which `fix` describes. */
export interface MissingConfiguration {
  readonly kind: 'missing-configuration';
  readonly reason: string;
  readonly fix: string;
  /**
   * What is known about a detected service. `limited`: it is up, and its metrics were never set up.
   * `problem`: it cannot be monitored, so checks that read other values are unknown.
   */
  readonly facts?: { readonly limited: string } | { readonly problem: string };
}

/** A run's result. An exception gives the state `error`, with its message as the reason. */
export type Outcome<Data> =
  | {
      readonly kind: 'data';
      readonly data: Data;
      /** Why some values are missing. The checks that read them are unknown, with this reason. */
      readonly failure?: string | undefined;
      /** A fact rests on a missing response. `available` or `up` of 0 implies this. */
      readonly hasTimeout?: boolean;
    }
  | NotEligible
  | MissingConfiguration;

/**
 * The effective parameters of the collector's pack.
 * @throws {Error} for an undefined parameter or a type mismatch
 */
export interface CollectorParameters {
  text(name: string): string;
  whole(name: string): number;
  number(name: string): number;
  flag(name: string): boolean;
  texts(name: string): readonly string[];
  /** An operator has set a password or token, and so expects the collector to work. */
  readonly hasCredentials?: boolean;
  /** As declared in `pack.yaml`. */
  readonly service?: PackService | undefined;
  /** The parameter with a built-in service's port, if the service is local and nobody has set it. */
  readonly defaultPort?: { readonly pack: string; readonly name: string } | undefined;
}

export interface CollectContext {
  readonly host: Host;
  readonly parameters: CollectorParameters;
  /** This node's groups. */
  readonly groups: ReadonlySet<string>;
  /**
   * A counter's per-second rate since the last run. `undefined` on the first run and after a
   * counter reset (a restart or a replaced device).
   */
  readonly rate: (key: string, counter: number) => number | undefined;
  /**
   * Keeps a resource, such as a listening port, open across runs. It is closed when a run does not
   * request it, the collector is replaced or the agent stops.
   */
  readonly keep: AcquireResource;
  /** State that survives a restart. All collectors share it, so prefix keys with a name. */
  readonly memory: CollectorMemory;
  readonly agent: AgentView;
  /** Aborts when the run times out. Pass it to asynchronous operations. */
  readonly signal: AbortSignal;
}

/** A service's main process, just before a rule reloads it. */
export interface ReloadedProcess {
  readonly pid: number;
  /** Its command line. */
  readonly title: string;
  /** These give `undefined` for a path that cannot be read. */
  readonly read: (path: string) => Promise<string | undefined>;
  readonly link: (path: string) => Promise<string | undefined>;
}

/** Called after the reload. Resolves to the reason if the program has rejected its files. */
export type ReloadVerification = () => Promise<string | undefined>;

export interface CollectorHeader<S> {
  /** The file's name, snake_case; the first word of every path: `collector.<name>.…`. */
  readonly name: string;
  /** One sentence: what is collected, from where. */
  readonly summary: string;
  /** The default interval. At least 1,000. */
  readonly intervalMs: number;
  /** How long a run may take before it is abandoned. Default: 5,000. */
  readonly timeoutMs?: number;
  /** The usual fix, shown with an `error`. */
  readonly fix?: string;
  /** The tree that `collect` returns: one spec for each key, or one for the whole. */
  readonly shape: S;
  /** For one of the pack's `service.programs` whose reload command succeeds with invalid files. */
  readonly prepareReload?: (process: ReloadedProcess) => Promise<ReloadVerification | undefined>;
  /** Lets a preview ask who could log in to a host with other files. */
  readonly readAccounts?: (host: Host, signal: AbortSignal) => Promise<AccountInventory>;
}

export interface Collector extends CollectorHeader<Spec> {
  collect(context: CollectContext): Promise<Outcome<unknown>>;
}

/**
 * Type-checks a collector against its shape, so that it needs only one file and no registry. A
 * missing or undeclared key is a compile error.
 */
export function defineCollector<const S extends Shape, Data extends ValuesOf<S>>(
  collector: CollectorHeader<S> & {
    collect(
      context: CollectContext,
    ): Promise<Outcome<Data & { readonly [Key in Exclude<keyof Data, keyof S>]: never }>>;
  },
): Collector {
  return { ...collector, shape: group(collector.shape) };
}

/** Like `defineCollector`, for a tree with one branch per device or with kernel-defined keys. */
export function defineOpenCollector<Value>(
  collector: CollectorHeader<Spec<Value>> & {
    collect(context: CollectContext): Promise<Outcome<NoInfer<Value>>>;
  },
): Collector {
  return collector;
}

export function notEligible(reason: string): NotEligible {
  return { kind: 'not-eligible', reason };
}

/** The outcome of a collector that needs one of the host's devices; see `Host.isContainerAgent`. */
export function noDevicesInContainer(): MissingConfiguration {
  return missingConfiguration(
    'unavailable: the agent runs in a container, without access to devices',
    'Install the agent on the host instead, or disable this collector.',
  );
}

export function missingConfiguration(reason: string, fix: string): MissingConfiguration {
  return { kind: 'missing-configuration', reason, fix };
}
