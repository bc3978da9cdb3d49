import { SHORT_RUN_FLAGS } from '../support/short-run-flags';

/** The programs of a short run get its Node.js flags; those of a full run get none. */
export const INHERITED_FLAGS = process.execArgv.filter((flag) => SHORT_RUN_FLAGS.includes(flag));
