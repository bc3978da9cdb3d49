import { runtimeCommand } from '@/agent/platform/own-command';
import v8Flags from '@/agent/v8-flags.json';
import type { Confinement } from './confinement';

/** The process that a service manager runs and supervises. */
export interface ServiceDefinition {
  /** The unquoted command line. The first word is an absolute path. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly dataDirectory: string;
  /** Only systemd can enforce it. */
  readonly confinement: Confinement;
}

/** The agent's service name in every service manager. */
export const SERVICE_NAME = 'opsbro-agent';
export const SERVICE_SUMMARY = 'OpsBro agent';

/** How this process was started. */
export interface ProgramStart {
  /** The absolute path of Node or of the single executable. */
  readonly execPath: string;
  /** The entry file; `undefined` for the executable. */
  readonly script: string | undefined;
}

export interface ServicePaths {
  readonly dataDirectory: string;
  /** An absolute path; `undefined` for the default location. */
  readonly configFile: string | undefined;
  readonly confinement: Confinement;
}

/**
 * The agent's service definition. Node gets its memory flags on the command line; the single
 * executable gets those allowed in `NODE_OPTIONS` from its environment. @see
 * https://nodejs.org/docs/latest-v20.x/api/cli.html#node_optionsoptions
 */
export function serviceDefinition(start: ProgramStart, places: ServicePaths): ServiceDefinition {
  const { dataDirectory, configFile, confinement } = places;
  const script = start.script === undefined ? [] : [...v8Flags, start.script];
  const program = [...runtimeCommand(start.execPath), ...script];
  const config = configFile === undefined ? [] : ['--config', configFile];
  return {
    words: [...program, 'agent', 'start', '--data', dataDirectory, ...config],
    environment: start.script === undefined ? { NODE_OPTIONS: OPTIONS_OF_EXECUTABLE } : {},
    dataDirectory,
    confinement,
  };
}

const OPTIONS_OF_EXECUTABLE = v8Flags
  .filter((flag) => /^--(?:max-(?:old|semi)-space-size=|expose-gc$)/.test(flag))
  .join(' ');
