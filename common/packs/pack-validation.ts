import type { PackFileText } from './pack-revision';

/** What exists only on hosts. References to it are accepted unchecked. */
export interface HostDefinitions {
  readonly packs: readonly string[];
  readonly collectors: readonly string[];
  readonly functions: readonly string[];
  /** Each as `pack.name`. */
  readonly parameters: readonly string[];
  /** Each as `pack.name`. */
  readonly checks: readonly string[];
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

/** @returns the errors, each with its file and line */
export type ValidateDeployment = (files: DeployedFiles) => Promise<readonly string[]>;

/** The function that an error reports as unknown, if any. */
export function unknownFunctionOf(fault: string): string | undefined {
  return /\bunknown function (\w+)\./.exec(fault)?.[1];
}
