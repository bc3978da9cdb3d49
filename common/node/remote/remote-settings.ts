import { isAbsolute, join } from 'node:path';

/** How a command reaches a server. There are no flags, because all local users can see those. */
export interface RemoteSettings {
  readonly url?: string | undefined;
  readonly token?: string | undefined;
  /** As for a pipeline's missing secret, which must not fall back to a stored login. */
  readonly isTokenEmpty?: boolean;
  readonly pin?: string | undefined;
  /** Undefined for a process without a home directory. */
  readonly loginFile?: string | undefined;
}

export function readRemoteSettings(
  variables: Readonly<Record<string, string | undefined>>,
): RemoteSettings {
  const { XDG_CONFIG_HOME, APPDATA, HOME } = variables;
  const folder = [XDG_CONFIG_HOME, APPDATA, HOME && join(HOME, '.config')].find(
    (path) => path && isAbsolute(path),
  );
  return {
    url: variables.OPSBRO_URL || undefined,
    token: variables.OPSBRO_TOKEN || undefined,
    isTokenEmpty: variables.OPSBRO_TOKEN === '',
    pin: variables.OPSBRO_PIN || undefined,
    loginFile: variables.OPSBRO_LOGIN_FILE || (folder && join(folder, 'opsbro', 'login.json')),
  };
}
