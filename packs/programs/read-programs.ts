import { splitArguments } from '@/common/monitoring/plugin-arguments';

export interface Program {
  readonly name: string;
  readonly words: readonly string[];
}

const PROGRAMS_MAX = 20;

/** @throws {Error} naming the text and what was expected */
export function readPrograms(texts: readonly string[]): Program[] {
  if (texts.length > PROGRAMS_MAX) {
    throw new Error(`programs.programs: expected ${PROGRAMS_MAX} at most, found ${texts.length}.`);
  }
  const programs = new Map<string, Program>();
  for (const text of texts) {
    const fault = (problem: string) =>
      new Error(`programs.programs: ${JSON.stringify(text.slice(0, 120))}: ${problem}.`);
    const [, name, command = ''] = /^([a-z][a-z0-9_-]{0,39})=(.+)$/s.exec(text.trim()) ?? [];
    if (name === undefined) throw fault('expected name=command, such as queue=/bin/queue');
    if (programs.has(name)) throw fault(`duplicate program name ${name}`);
    const words = splitArguments(command);
    if (typeof words === 'string') throw fault(words);
    programs.set(name, { name, words });
  }
  return [...programs.values()];
}
