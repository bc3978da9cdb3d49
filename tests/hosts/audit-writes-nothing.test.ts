// Covers: agent/compliance
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RuleResult } from '@/common/compliance/compliance';
import { driftedRules } from '../agent/compliance/rule-cases';
import { buildRuleKeeper } from './support/build-rule-keeper';
import { must } from './support/run';

const canTrace = process.getuid?.() === 0 && existsSync('/usr/bin/strace');

/** System calls that modify files or the kernel. Opens are classified by their flags. */
const CALLS = [
  ...[
    'open',
    'openat',
    'openat2',
    'creat',
    'truncate',
    'ftruncate',
    'fallocate',
    'mkdir',
    'mkdirat',
  ],
  ...['mknod', 'mknodat', 'rename', 'renameat', 'renameat2', 'unlink', 'unlinkat', 'rmdir', 'link'],
  ...['linkat', 'symlink', 'symlinkat', 'chmod', 'fchmod', 'fchmodat', 'chown', 'fchown', 'lchown'],
  ...['fchownat', 'utime', 'utimes', 'utimensat', 'setxattr', 'lsetxattr', 'fsetxattr'],
  ...['removexattr', 'lremovexattr', 'fremovexattr', 'mount', 'umount2', 'init_module'],
  ...[
    'finit_module',
    'delete_module',
    'sethostname',
    'settimeofday',
    'reboot',
    'swapon',
    'swapoff',
  ],
];
const OPENED_TO_READ = /\bopen(?:at2?)?\((?!.*O_(?:WRONLY|RDWR|CREAT|TRUNC|APPEND))/;
/** Writes to these devices are not persisted. */
const NOWHERE = /"\/dev\/(?:null|tty|pts\/\d+)"/;

/** Trace lines of modifying calls, excluding paths below `own`. */
function changesIn(trace: string, own: string): readonly string[] {
  const calls = trace.split('\n').filter((line) => /^\d+ +[a-z0-9_]+\(/.test(line));
  return calls.filter(
    (line) => !OPENED_TO_READ.test(line) && !NOWHERE.test(line) && !line.includes(`"${own}/`),
  );
}

test.runIf(canTrace)(
  'auditing every rule type on this host writes nothing outside the agent data directory',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-audit-'));
    try {
      const program = await buildRuleKeeper(directory);
      const [trace, data] = [join(directory, 'trace'), join(directory, 'data')];
      mkdirSync(data);
      const strace = ['strace', '-fA', '-o', trace, `--trace=${CALLS.join()}`, process.execPath];
      let rules: unknown[] = JSON.parse(
        JSON.stringify(driftedRules()).replace('"user":"me"', '"user":"root"'),
      );
      // Rules after one that fails on this host are skipped, so they get another run.
      while (rules.length > 0) {
        const file = JSON.stringify({ summary: 'x', mode: 'audit', rules });
        const found: RuleResult[] = JSON.parse(
          await must('env', ...strace, program, '/', data, file),
        );
        expect(found).toHaveLength(rules.length);
        expect(found[0]?.state).not.toBe('unknown');
        expect(found.flatMap(({ changes }) => changes)).toEqual([]);
        rules = rules.filter((_, at) => found[at]?.state === 'unknown');
      }
      const text = readFileSync(trace, 'utf8');
      // Verify that the audit ran and that the trace would reveal a change.
      expect(text).toContain('/swappiness"');
      expect(changesIn('1 unlink("/etc/motd") = 0\n', data)).toHaveLength(1);
      expect(changesIn(text, data)).toEqual([]);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
