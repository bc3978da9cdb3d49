import type { ServiceDefinition } from './service-definition';

/** What runs services on a machine. */
export interface ServiceManager {
  readonly kind: 'systemd' | 'openrc' | 'init' | 'windows';
  /** For people: `systemd`, `OpenRC`, `System V init`. */
  readonly name: string;
  /** The file that says what to run. */
  readonly file: string;
  isInstalled(): boolean;
  isRunning(): Promise<boolean>;
  /**
   * Writes the file, starts the service and has it started at boot; all of it may be done already.
   * @throws {AppError} with what the machine said
   */
  install(definition: ServiceDefinition): Promise<void>;
  /**
   * Stops the service, takes it out of what is started at boot, deletes the file.
   * @returns the files that are gone; none when it was not installed
   */
  remove(): Promise<readonly string[]>;
}
