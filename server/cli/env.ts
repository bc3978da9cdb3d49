import { userInfo } from 'node:os';
import { env } from 'node:process';
import { userDataDirectory } from '@/common/node/install-layout.mjs';
import { type RemoteSettings, readRemoteSettings } from '@/common/node/remote/remote-settings';
import { type InstalledService, readInstalledService } from './installed-service';

export interface CliEnvironment {
  /** The default data directory. */
  readonly data: string | undefined;
  readonly databaseUrl: string | undefined;
  readonly backupDirectory?: string | undefined;
  readonly service?: InstalledService | undefined;
  readonly remote?: RemoteSettings;
  /** The invoking user, even under sudo, for the audit log. */
  readonly user: string;
}

export function readCliEnvironment(): CliEnvironment {
  return {
    data: env.OPSBRO_DATA || undefined,
    databaseUrl: env.DATABASE_URL || undefined,
    backupDirectory: env.OPSBRO_BACKUP_DIRECTORY || undefined,
    service: readInstalledService(),
    remote: readRemoteSettings(env),
    user: env.SUDO_USER || userInfo().username,
  };
}

export function readUserDataDirectory(): string {
  return userDataDirectory(env);
}

/** A variable that a configuration file refers to. */
export function readVariable(name: string): string | undefined {
  return process.env[name];
}
