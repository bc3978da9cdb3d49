import type { TrackedFiles } from '../privileges/tracked-files';

export interface ConfigLine {
  /** `path:line` */
  readonly source: string;
  readonly text: string;
}

/** The non-empty lines of a file in which `#` starts a comment and a backslash continues a line. */
export function configLines(files: TrackedFiles, path: string): ConfigLine[] {
  const lines: ConfigLine[] = [];
  let open: ConfigLine | undefined;
  for (const [at, written] of files.text(path).split('\n').entries()) {
    const text = `${open?.text ?? ''}${written.replace(/#.*/s, '')}`.trim();
    const source = open?.source ?? `${path}:${at + 1}`;
    open = text.endsWith('\\') ? { source, text: `${text.slice(0, -1)} ` } : undefined;
    if (open === undefined && text !== '') lines.push({ source, text });
  }
  return lines;
}
