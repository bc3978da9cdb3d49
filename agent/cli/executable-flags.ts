import { isSea } from 'node:sea';
import { setFlagsFromString } from 'node:v8';
import v8Flags from '@/agent/v8-flags.json';

/** V8 reads these at each compilation or collection, so they also work after its start. */
const LATE_FLAG =
  /^--(?:no-opt|no-maglev|no-sparkplug|optimize-for-size|heap-growing-percent|bytecode-old-age)(?:=|$)/;

/** The single executable takes no V8 flags on its command line, and few in `NODE_OPTIONS`. */
export function applyExecutableFlags(): void {
  if (isSea()) setFlagsFromString(v8Flags.filter((flag) => LATE_FLAG.test(flag)).join(' '));
}
