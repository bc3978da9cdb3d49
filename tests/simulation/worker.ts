/** Runs tasks sequentially; main.ts starts several of these workers. */
import { perform, type Task } from './task';

process.on('message', (task: Task) => process.send?.(perform(task)));
process.on('disconnect', () => process.exit(0));
