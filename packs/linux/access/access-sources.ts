import type { Host } from '@/agent/collectors/host';
import type { LocalPaths } from '../mounts/local-paths';
import type { TrackedFiles } from '../privileges/tracked-files';
import type { LocalUser } from './local-users';
import type { NameServices } from './name-services';
import type { Pam } from './pam';

/** What the parts of one scan share. */
export interface AccessSources {
  readonly host: Host;
  readonly files: TrackedFiles;
  readonly paths: LocalPaths;
  readonly users: readonly LocalUser[];
  readonly services: NameServices;
  readonly pam: Pam;
  readonly signal: AbortSignal;
}
