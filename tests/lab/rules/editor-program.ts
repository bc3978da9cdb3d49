/**
 * An agent that waits for its tracer before editing: `editor-program.ts <root>`. Prints the ID of
 * its single file I/O worker thread, and starts on EOF.
 */
import { readFileSync, writeSync } from 'node:fs';
import { readlink } from 'node:fs/promises';
import { basename } from 'node:path';
import { keepOnce } from '../../hosts/support/keep-once';
import { EDIT } from './edited-machine';

const [, , root = ''] = process.argv;
writeSync(1, basename(await readlink('/proc/thread-self')));
readFileSync(0);
await keepOnce(root, `${root}/data`, EDIT);
// Node's shutdown is not part of the edit.
process.kill(process.pid, 'SIGUSR2');
