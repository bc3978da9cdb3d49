import { vi } from 'vitest';

/**
 * Records the state that all files in a worker share.
 * @returns a function that restores it and names each change
 */
export function recordProcessState(): () => string[] {
  const environment = { ...process.env };
  const directory = process.cwd();
  const umask = process.umask();
  const hadFakeTimers = vi.isFakeTimers();
  return () => {
    const changes = restoreEnvironment(environment);
    if (process.cwd() !== directory) {
      changes.push(`changed working directory ${process.cwd()}`);
      process.chdir(directory);
    }
    if (process.umask() !== umask) {
      changes.push(`changed umask ${process.umask(umask).toString(8).padStart(3, '0')}`);
    }
    if (vi.isFakeTimers() && !hadFakeTimers) {
      changes.push('fake timers');
      vi.useRealTimers();
    }
    return changes;
  };
}

function restoreEnvironment(environment: Readonly<Record<string, string | undefined>>): string[] {
  const changes: string[] = [];
  for (const name of new Set([...Object.keys(environment), ...Object.keys(process.env)])) {
    if (process.env[name] === environment[name]) continue;
    changes.push(`changed environment variable ${name}`);
    if (environment[name] === undefined) delete process.env[name];
    else process.env[name] = environment[name];
  }
  return changes;
}
