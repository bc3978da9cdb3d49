import { readdirSync, readFileSync, statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';

/** Prints the median time. */
export async function measure(name: string, work: () => Promise<unknown>, runs = 1): Promise<void> {
  const seconds: number[] = [];
  while (seconds.length < runs) {
    const startedMs = performance.now();
    await work();
    seconds.push((performance.now() - startedMs) / 1_000);
  }
  const median = seconds.sort((a, b) => a - b)[Math.floor(runs / 2)];
  console.log(`  ${name}: ${median.toFixed(2)} s at load ${loadavg()[0].toFixed(1)}`);
}

/** Counts without comments and blank lines. */
export function sizeOf(folder: string): string {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => join(folder, name))
    .filter((path) => statSync(path).isFile());
  const lines = files.flatMap((path) => readFileSync(path, 'utf8').match(/^ *[^#\s]/gm) ?? []);
  return `${lines.length} lines in ${files.length} files`;
}
