/**
 * An agent that waits for its tracer before it edits: `editor-program.ts <root>`. Prints the number of the
 * one thread that works on files beside the first, and begins when its input ends.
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
// What Node does at its end is no part of an edit.
process.kill(process.pid, 'SIGUSR2');
