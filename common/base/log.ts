export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * Structured logger. Messages are constant and lower-case; data goes in `fields`. `error`: needs
 * action; `warn`: handled problem; `info`: lifecycle; `debug`: protocol.
 */
export interface Log {
  debug(message: string, fields?: Record<string, unknown>): void;
  info(message: string, fields?: Record<string, unknown>): void;
  warn(message: string, fields?: Record<string, unknown>): void;
  error(message: string, fields?: Record<string, unknown>): void;
  /** A component's logger, such as `uplink`, which adds its name to each line. */
  part(name: string): Log;
}
