import { type RemoteSettings, readRemoteSettings } from '@/common/node/remote/remote-settings';

/** The environment variables that the agent and CLI use. */
export interface Environment {
  /** `OPSBRO_SERVER` as `SERVER`, and so on. */
  readonly opsbro: Readonly<Record<string, string>>;
  readonly remote?: RemoteSettings;
  /** See no-color.org: set and not empty. */
  readonly noColor: boolean;
}

/** The agent reads the environment only in this module. */
export function readEnvironment(): Environment {
  const opsbro: Record<string, string> = {};
  for (const [name, value] of Object.entries(process.env)) {
    const [, key] = /^OPSBRO_(.+)$/.exec(name) ?? [];
    if (key !== undefined && value !== undefined && value !== '') opsbro[key] = value;
  }
  return {
    opsbro,
    remote: readRemoteSettings(process.env),
    noColor: (process.env.NO_COLOR ?? '') !== '' || process.env.TERM === 'dumb',
  };
}

/** Hides `OPSBRO_JOIN` from expressions and child processes. */
export function forgetJoinString(): void {
  Reflect.deleteProperty(process.env, 'OPSBRO_JOIN');
}

/** Marks an agent that its service's main process started again with the current heap limit. */
export const RELAUNCHED_VARIABLE = '_OPSBRO_RELAUNCHED';

export function isRelaunched(): boolean {
  return process.channel !== undefined && process.env[RELAUNCHED_VARIABLE] !== undefined;
}

/** The current environment. */
export function environmentVariables(): Readonly<Record<string, string | undefined>> {
  return process.env;
}
