import { posix } from 'node:path';
import type { DesiredPermissions } from './parameter-schemas';

/** One property of one thing that a rule manages. */
export interface Claim {
  /** Such as `/etc/motd` or `user ada`. Rules that manage the same thing give the same name. */
  readonly object: string;
  /** Such as `content` or `shell`. */
  readonly property: string;
  /** What remediation makes of a value, which is empty at first. It keeps a compliant value. */
  readonly edit: (value: string) => string;
}

/** What the host's enforced rules, and the rules of the inspected file, manage. */
export interface OtherClaims {
  readonly claims: readonly Claim[];
  /** Why the rules may need a directory that no claim names. Nothing is removed meanwhile. */
  readonly unsettled: string | undefined;
}

type Values = Readonly<Record<string, string | number | boolean | undefined>>;

/** Claims of exact values. An undefined value is not managed. */
export function valueClaims(object: string, values: Values): Claim[] {
  return Object.entries(values).flatMap(([property, value]) =>
    value === undefined ? [] : [{ object, property, edit: () => String(value) }],
  );
}

/** Claims of users and groups. A name and a number may be the same account, so they agree. */
export function accountClaims(object: string, accounts: Values): Claim[] {
  const isNumber = (text: string): boolean => /^\d+$/.test(text);
  return valueClaims(object, accounts).map((claim) => {
    const own = claim.edit('');
    return {
      ...claim,
      edit: (value) => (value && isNumber(value) !== isNumber(own) ? value : own),
    };
  });
}

export interface ManagedPath extends DesiredPermissions {
  readonly type?: 'file' | 'directory' | 'link' | 'nothing' | undefined;
  /** The whole text, or the edit of a part. */
  readonly content?: string | Claim['edit'] | undefined;
}

export function pathClaims(path: string, managed: ManagedPath): Claim[] {
  const { type, content, owner, group, permissions } = managed;
  const object = pathObject(path);
  const edit = typeof content === 'string' ? () => content : content;
  return [
    ...valueClaims(object, { existence: type, permissions }),
    ...accountClaims(object, { owner, group }),
    ...(edit === undefined ? [] : [{ object, property: 'content', edit }]),
  ];
}

/** A path that a program creates or removes, whatever its type. */
export function presenceClaims(path: string, isPresent: boolean): Claim[] {
  const edit = (type: string): string => (type === '' || type === 'nothing' ? 'file' : type);
  return isPresent
    ? [{ object: pathObject(path), property: 'existence', edit }]
    : pathClaims(path, { type: 'nothing' });
}

export function pathObject(path: string): string {
  return posix.resolve('/', path);
}
