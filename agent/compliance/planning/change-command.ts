import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { encodeLossless } from '@/agent/platform/lossless-text';
import { pasteQuote, printCommand } from '@/agent/platform/shell-quote';
import { compareLines } from '@/common/base/line-difference';
import {
  type Change,
  type CommandChange,
  type DownloadChange,
  type FileChange,
  type FileHash,
  objectOf,
  type Permissions,
  TARGET,
} from './change';

/** POSIX shell commands that make these changes, and stop at the first failure. Empty if there are none. */
export function shellCommand(changes: readonly Change[]): string {
  return changes.every(hasCommand) ? changes.flatMap(stepsOf).join(' &&\n') : '';
}

/** No short command has the same effect and the same guards as the others. */
function hasCommand(change: Change): boolean {
  if (change.is === 'download') return (change.check ?? change.headers) === undefined;
  if (change.is !== 'unpack') return change.is !== 'remove-tree';
  return (change.owner ?? change.stripComponents ?? change.only) === undefined;
}

function stepsOf(change: Change): string[] {
  const path = pasteQuote(objectOf(change));
  switch (change.is) {
    case 'command':
      return commandSteps(change);
    case 'rights':
      if (change.label) return [`chcon -h -t ${change.label} ${path}`];
      return permissionSteps(path, change.rights, change.isDirectory);
    case 'directory':
      return [
        `mkdir -p ${path}`,
        ...permissionSteps(path, { mode: 0o755, ...change.rights }, true),
      ];
    case 'link':
      return [`ln -sfn -- ${pasteQuote(change.target)} ${path}`];
    case 'remove':
      return [`${change.was.is === 'directory' ? 'rmdir' : 'rm'} ${path}`];
    case 'file':
      return fileSteps(change);
    case 'download':
      return downloadSteps(change);
    case 'unpack': {
      const archive = pasteQuote(change.archive);
      const extract = change.archive.endsWith('.zip')
        ? `unzip -q -o ${archive} -d`
        : `tar -x --no-same-owner -f ${archive} -C`;
      return [`mkdir -p ${path}`, `${extract} ${path}`];
    }
    case 'remove-tree':
      return [];
    case 'tree':
      return change.parts.flatMap(stepsOf);
  }
}

function commandSteps({ words, target = TARGET, okCodes = [] }: CommandChange): string[] {
  const command = words.map((word) => pasteQuote(word === TARGET ? target : word)).join(' ');
  const tolerated =
    okCodes === 'any' ? 'true' : `case $? in ${okCodes.join('|')}) ;; *) false ;; esac`;
  return [okCodes.length === 0 ? command : `{ ${command} || ${tolerated}; }`];
}

/** The owner comes first, because changing it clears the setuid bit. */
function permissionSteps(
  path: string,
  { mode, uid, gid }: Permissions,
  isDirectory = false,
): string[] {
  const owner = `${uid ?? ''}${gid === undefined ? '' : `:${gid}`}`;
  // With fewer than five digits, GNU chmod keeps a directory's setgid bit.
  const digits = mode?.toString(8).padStart(isDirectory ? 5 : 4, '0');
  return [
    ...(owner === '' ? [] : [`chown ${owner} ${path}`]),
    ...(digits === undefined ? [] : [`chmod ${digits} ${path}`]),
  ];
}

function fileSteps(change: FileChange): string[] {
  const { path, was, check } = change;
  const validator = check?.map(
    (word) =>
      word
        .split('{file}')
        .map((part) => part && pasteQuote(part))
        .join('"$new"') || "''",
  );
  return [
    // The edit uses line numbers, so the file must be as it was inspected.
    was === null
      ? `test ! -e ${pasteQuote(path)}`
      : hashStep(pasteQuote(path), {
          algorithm: 'sha256',
          digits: createHash('sha256').update(encodeLossless(was)).digest('hex'),
        }),
    ...replaceSteps(change, [
      `{ ${contentCommands(change).join(' && ') || ':'}; } > "$new"`,
      ...(validator === undefined ? [] : [validator.join(' ')]),
    ]),
  ];
}

function downloadSteps(change: DownloadChange): string[] {
  const { url, source, hash } = change;
  return replaceSteps(change, [
    source === undefined
      ? `curl -fsSLg -o "$new" ${pasteQuote(url)}`
      : `cat ${pasteQuote(source)} > "$new"`,
    // The hash of a private file would help to guess its content.
    ...(hash === undefined || source !== undefined ? [] : [hashStep('"$new"', hash)]),
  ]);
}

/** Replaces a file atomically, keeping the attributes that the change omits. */
function replaceSteps(
  { path, was, rights }: FileChange | DownloadChange,
  write: readonly string[],
): string[] {
  return [
    `new=$(mktemp ${pasteQuote(posix.join(path, '../.opsbro.XXXXXX'))})`,
    ...(was === null ? [] : [`cp -a ${pasteQuote(path)} "$new"`]),
    ...permissionSteps('"$new"', was === null ? { mode: 0o644, ...rights } : rights),
    ...write,
    `mv -f "$new" ${pasteQuote(path)}`,
  ];
}

function hashStep(path: string, { algorithm, digits }: FileHash): string {
  return `printf '%s  %s\\n' ${digits} ${path} | ${algorithm}sum -c`;
}

/** Prints the new content, copying unchanged lines from the file. */
function contentCommands({ path, was, content }: FileChange): string[] {
  const linesOf = (text: string): string[] => text.match(/[^\n]*\n|[^\n]+/g) ?? [];
  let read = 0;
  return compareLines(linesOf(was ?? ''), linesOf(content)).flatMap(({ is, lines }) => {
    if (is === 'added') return [printCommand(lines.join(''))];
    read += lines.length;
    return is === 'same' ? [`sed -n ${read - lines.length + 1},${read}p ${pasteQuote(path)}`] : [];
  });
}
