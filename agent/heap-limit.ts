import v8Flags from '@/agent/v8-flags.json';

/** What the services of versions before 0.5.0 pass to Node.js. It is too little for a busy host. */
const EARLIER_FLAG = /--max-old-space-size=64\b/g;
const CURRENT_FLAG = v8Flags.filter((flag) => flag.startsWith('--max-old-space-size=')).join(' ');

/** @param text a command line, or a script that contains one */
export function withCurrentHeapLimit(text: string): string {
  return text.replace(EARLIER_FLAG, CURRENT_FLAG);
}

/** @param nodeOptions `NODE_OPTIONS`, followed by the options on the command line */
export function hasEarlierHeapLimit(nodeOptions: string): boolean {
  const effective = nodeOptions.match(/--max-old-space-size=\d+/g)?.at(-1) ?? '';
  return withCurrentHeapLimit(effective) !== effective;
}
