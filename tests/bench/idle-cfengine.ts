import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Subject, subjectOf } from './subjects';

const FILE_COUNT = 50;

/** cf-execd, which audits the permissions of 50 files in /etc at its default five-minute interval. */
export function startCfengine(directory: string): Subject {
  const env = { ...process.env, CFENGINE_TEST_OVERRIDE_WORKDIR: directory };
  const marker = join(directory, 'runs');
  for (const name of ['bin', 'inputs']) mkdirSync(join(directory, name), { recursive: true });
  for (const name of ['cf-agent', 'cf-promises'])
    symlinkSync(`/usr/bin/${name}`, join(directory, 'bin', name));
  writeFileSync(join(directory, 'inputs/promises.cf'), policy(directory, marker), { mode: 0o600 });
  execFileSync('cf-promises', { env });
  const executor = subjectOf(
    'CFEngine',
    spawn('cf-execd', ['--no-fork'], { env, stdio: 'ignore' }),
  );
  return {
    ...executor,
    async stop() {
      await executor.stop();
      if (!existsSync(marker)) console.log('CFEngine never ran; measure for five minutes or more.');
    },
  };
}

function policy(directory: string, marker: string): string {
  const files = readdirSync('/etc', { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .slice(0, FILE_COUNT)
    .map(({ name }) => `"/etc/${name}"`);
  return `body common control { bundlesequence => { "audit" }; }
body executor control { exec_command => "${directory}/bin/cf-agent"; }
body perms not_writable { mode => "go-w"; rxdirs => "false"; }
body action audit_only { action_policy => "warn"; }
bundle agent audit {
  vars:
    "files" slist => { ${files.join(', ')} };
  files:
    "$(files)" perms => not_writable, action => audit_only;
    "${marker}" touch => "true";
}
`;
}
