import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { projectDirectoryOf } from '@/common/node/project-directory';
import { systemClock } from '@/common/node/system-clock';
import { createCliOutput } from './cli-output';
import { readCliEnvironment } from './env';
import { runServerProgram } from './program';

const exitCode = await runServerProgram(process.argv.slice(2), {
  out: createCliOutput(),
  environment: readCliEnvironment(),
  projectDirectory: projectDirectoryOf(dirname(fileURLToPath(import.meta.url))),
  clock: systemClock,
});
// Writes to a full pipe are queued, and an exit would discard them.
for (const stream of [process.stdout, process.stderr])
  await new Promise((resolve) =>
    // A reader that has gone must not change the exit code.
    stream.removeAllListeners('error').on('error', resolve).write('', resolve),
  );
// Exit explicitly, because PGlite sets its own exit code. No work is pending.
process.exit(exitCode);
