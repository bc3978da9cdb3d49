import { helperRows } from './helper';

export interface WindowsService {
  readonly name: string;
  readonly state: string;
  readonly startType: string;
  /** The Windows error code of its last stop; 0 if it stopped normally or never ran. */
  readonly exitCode: number;
}

/** Indexed by the SERVICE_* constants of winsvc.h. */
const STATES = [
  'unknown',
  'stopped',
  'starting',
  'stopping',
  'running',
  'resuming',
  'pausing',
  'paused',
];
const START_TYPES = ['boot', 'system', 'automatic', 'manual', 'disabled'];
const ERROR_SERVICE_NEVER_STARTED = 1_077;

/** @param output of `opsbro-helper services` */
export function parseServices(output: string): WindowsService[] {
  return helperRows(output).map(([name = '', state, startType, exitCode]) => ({
    name,
    state: STATES[Number(state)] ?? 'unknown',
    startType: START_TYPES[Number(startType)] ?? 'unknown',
    exitCode: Number(exitCode) === ERROR_SERVICE_NEVER_STARTED ? 0 : Number(exitCode),
  }));
}

/** Service names are case-insensitive. */
export function findService(
  services: readonly WindowsService[],
  name: string,
): WindowsService | undefined {
  return services.find((each) => each.name.toLowerCase() === name.toLowerCase());
}
