/** A member of an object's type. */
export interface MemberText {
  readonly name: string;
  /** A comment; empty for none. */
  readonly help: string;
  readonly isOptional: boolean;
  readonly type: string;
}

const PLAIN_NAME = /^[A-Za-z_$][\w$]*$/;

export function objectType(members: readonly MemberText[]): string {
  if (members.length === 0) return '{}';
  const lines = members.flatMap(({ name, help, isOptional, type }) => [
    ...(help === '' ? [] : [help]),
    `readonly ${PLAIN_NAME.test(name) ? name : JSON.stringify(name)}${isOptional ? '?' : ''}: ${type};`,
  ]);
  const inner = lines.join('\n').split('\n');
  return `{\n${inner.map((line) => `  ${line}`).join('\n')}\n}`;
}

/** Formats a comment that the text cannot terminate early. */
export function commented(text: string): string {
  return text === '' ? '' : `/** ${text.replaceAll('*/', '* /').replace(/\s+/g, ' ')} */`;
}
