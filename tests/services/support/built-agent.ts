import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Output of `opsbro collectors run` from the built agent, where libraries are separate chunks and
 * may behave differently than in the sources.
 */
export function builtAgentPrints(
  pack: string,
  parameters: Readonly<Record<string, unknown>>,
): string {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-built-'));
  try {
    const local = join(directory, 'data', 'packs', 'local', pack);
    mkdirSync(local, { recursive: true });
    writeFileSync(join(local, 'parameters.yaml'), JSON.stringify(parameters));
    const built = join(directory, 'built');
    cpSync('dist/agent', built, { recursive: true });
    const words = ['collectors', 'run', pack, '--data', join(directory, 'data')];
    return execFileSync('node', [join(built, 'opsbro.mjs'), ...words], { encoding: 'utf8' });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
