const isLinux = process.platform === 'linux';

/** Vitest tags. Where the requirement is not met, a test is skipped with its description. */
export const REQUIREMENT_TAGS = [
  { name: 'linux', isMet: isLinux, description: "needs Linux's /proc or system calls" },
  { name: 'gnu', isMet: isLinux, description: 'needs the GNU tools of Linux' },
  { name: 'loopback', isMet: isLinux, description: 'needs all of 127.0.0.0/8, as on Linux' },
  { name: 'root', isMet: isLinux && process.getuid?.() === 0, description: 'needs root on Linux' },
].map(({ isMet, ...tag }) => ({ ...tag, ...(isMet ? {} : { skip: true }) }));

export function skipReason(tags: readonly string[]): string | undefined {
  return REQUIREMENT_TAGS.find(({ name, skip }) => skip && tags.includes(name))?.description;
}
