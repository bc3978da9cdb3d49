import type { PackLevel } from '@/common/base/pack';
import type { ParameterType } from '@/common/base/parameter';
import type { PackFileText } from './pack-revision';

/** `references` are the names of collectors, parameters and checks. A node loads a file without them. */
export type HostDefinitionKind = 'references' | 'functions' | 'packs' | 'templates' | 'additions';

/** A parameter or file that a host adds to a pack. A node rejects an override without it. */
export interface HostAddition {
  readonly pack: string;
  readonly kind: string;
  readonly name: string;
  readonly level: PackLevel;
  /** Null for a file, and for a secret, whose value is masked. */
  readonly type: ParameterType | null;
  readonly unit: string;
}

/** What the nodes that receive a deployment have reported. */
export interface ScopeReports {
  readonly additions: readonly HostAddition[];
  /** The distinct combinations of groups and eligible collectors. */
  readonly nodes: readonly {
    readonly groups: readonly string[];
    readonly collectors: readonly string[];
  }[];
}

/** What exists only on hosts. References to it are accepted unchecked. */
export interface HostDefinitions {
  readonly packs: readonly string[];
  readonly collectors: readonly string[];
  readonly functions: readonly string[];
  /** Each as `pack.name`. */
  readonly parameters: readonly string[];
  /** Each as `pack.name`. */
  readonly checks: readonly string[];
  /** The kinds of which any name is assumed to exist. */
  readonly assumed?: readonly HostDefinitionKind[];
  /** If set, overrides and collector fields are assumed valid unless these reports rule them out. */
  readonly scope?: ScopeReports;
}

export const NO_HOST_DEFINITIONS: HostDefinitions = {
  packs: [],
  collectors: [],
  functions: [],
  parameters: [],
  checks: [],
};

/** The deployed files that a node would load. */
export interface DeployedFiles {
  readonly global: readonly PackFileText[];
  readonly zone?: readonly PackFileText[];
  readonly hosts: HostDefinitions;
  /** The paths of code in the pushed folder, which is installed on the hosts separately. */
  readonly codeFiles: readonly string[];
}

/** Each message starts with its file. */
export interface PackFindings {
  readonly faults: readonly string[];
  readonly warnings: readonly string[];
}

export type ValidateDeployment = (files: DeployedFiles) => Promise<PackFindings>;

/** The function that an error reports as unknown, if any. */
export function unknownFunctionOf(fault: string): string | undefined {
  return /\bunknown function (\w+)\./.exec(fault)?.[1];
}
