import type { Value } from './values';

/**
 * Host queries, implemented by the agent. Without an agent, as in a browser, their results are
 * missing. Calls must not block and are bounded by the caller's timeout.
 */
export interface HostFacts {
  /** `linux`, `darwin`, `windows`, `freebsd`, … */
  readonly platform: string;
  /** A variable of the agent's environment. */
  variable(name: string): string | undefined;
  /** A path's file type. Follows symlinks; use `isLink` to detect them. */
  fileKind(path: string, signal: AbortSignal): Promise<FileKind | undefined>;
  isLink(path: string, signal: AbortSignal): Promise<boolean>;
  /** Follows symlinks; `undefined` if the path is inaccessible. */
  fileStatus(path: string, signal: AbortSignal): Promise<FileStatus | undefined>;
  /** At most `countMax` names, in any order; `undefined` if unreadable. */
  listDirectory(path: string, countMax: number, signal: AbortSignal): Promise<string[] | undefined>;
  /** The first `bytesMax` of a file; `undefined` when it cannot be read. */
  readText(path: string, bytesMax: number, signal: AbortSignal): Promise<string | undefined>;
  /** Hex digest of a whole file; `undefined` if unreadable. */
  fileDigest(path: string, algorithm: string, signal: AbortSignal): Promise<string | undefined>;
  /** Digest of UTF-8 text. */
  textDigest(text: string, algorithm: string): string;
  /** Whether the target accepts a TCP connection. */
  connects(target: TcpTarget, signal: AbortSignal): Promise<boolean>;
  /** Forward (first address) and reverse DNS lookups. `undefined` if not found. */
  addressOf(name: string, signal: AbortSignal): Promise<string | undefined>;
  nameOf(address: string, signal: AbortSignal): Promise<string | undefined>;
  /** Whether a package is installed; missing if unknown. */
  hasPackage(name: string, signal: AbortSignal): Promise<Value>;
  readonly cluster: ClusterFacts;
}

export type FileKind = 'file' | 'directory' | 'other';

export interface FileStatus {
  readonly type: FileKind;
  readonly size: number;
  readonly uid: number;
  readonly gid: number;
  /** Permission bits. */
  readonly mode: number;
  /** Unix seconds. */
  readonly mtime: number;
}

/** The agent's view of the cluster. Unknown values are missing, with a reason. */
export interface ClusterFacts {
  /** Manually assigned groups. */
  staticGroups(): readonly string[];
  detectedGroups(): readonly string[];
  /** Assigned, detected and hosting provider groups. */
  groups(): readonly string[];
  /** @param node node ID; empty for the local node */
  zone(node: string): Value;
  /** @param filter empty strings match everything */
  countNodes(filter: { readonly group: string; readonly state: string }): Value;
  hasEvent(kind: string): Value;
  isLeader(): Value;
  complianceState(rule: string): Value;
  /** `passing` or `failing`, on this node. */
  serviceHealth(name: string): Value;
  /** @param mode rule file mode: `audit`, `enforce` or `all` */
  driftedRules(mode: string): Value;
  failedHandlers(): Value;
  rules(mode: string, packs: readonly string[], hasGenerators?: boolean): Value;
  violations(packs: readonly string[]): Value;
  handlers(): Value;
  /** Collectors that worked and then failed, each with `name` and `problem`. */
  collectorOutages(): Value;
  /** What keeps the agent from monitoring its host. */
  agentProblems(): Value;
  /** The agent's recent crashes, each with `age_seconds` and `cause`. */
  agentCrashes(): Value;
  /** The reboot that began this boot, if the agent knows of one. */
  agentReboots(): Value;
  isHostingDriverActive(name: string): Value;
  /** A value from the zone's key-value store. */
  keyValue(key: string): Value;
  /** All entries with a key prefix, as a dict. */
  keyValues(prefix: string): Value;
}

export interface TcpTarget {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
}
