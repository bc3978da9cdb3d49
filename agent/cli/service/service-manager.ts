import type { ServiceDefinition } from './service-definition';

export interface ServiceManager {
  readonly kind: 'systemd' | 'openrc' | 'init' | 'windows';
  /** The display name: `systemd`, `OpenRC`, `System V init`. */
  readonly name: string;
  /** The unit file or init script. */
  readonly file: string;
  isInstalled(): boolean;
  isRunning(): Promise<boolean>;
  /**
   * Writes the file, starts the service and enables it at boot. Idempotent.
   * @throws {AppError} with the system's error
   */
  install(definition: ServiceDefinition): Promise<void>;
  /**
   * Stops and disables the service, and deletes its file.
   * @returns the deleted files; empty if it was not installed
   */
  remove(): Promise<readonly string[]>;
}
