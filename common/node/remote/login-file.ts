import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { grants, writeFileAtomic } from '../atomic-file';

const storedLogin = z.object({ url: z.string(), token: z.string(), pin: z.string().optional() });

export type Login = Readonly<z.infer<typeof storedLogin>>;

/**
 * @returns undefined if there is none
 * @throws {AppError} INVALID if the file is damaged, or open to other users
 */
export function readLogin(path: string | undefined): Login | undefined {
  if (path === undefined || !existsSync(path)) return undefined;
  const login = parseLoginFile(path);
  if (grants(statSync(path).mode, 0o077)) {
    throw new AppError(
      'INVALID',
      `Other users can access the token in ${path}. Run "chmod 600 ${path}".`,
    );
  }
  return login;
}

/** @throws {AppError} INVALID for any other file, which must be neither replaced nor deleted */
export function parseLoginFile(path: string): Login {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (cause) {
    throw new AppError('INVALID', `Cannot read the login in ${path}: ${messageOf(cause)}.`);
  }
  const { data } = storedLogin.safeParse(parseJson(text.trim()));
  if (data !== undefined) return data;
  throw new AppError('INVALID', `${path} is not a valid login. Remove it and run "opsbro login".`);
}

/** Only the owner can read the file. */
export function writeLogin(path: string, { url, token, pin }: Login): void {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileAtomic(path, `${JSON.stringify({ url, token, pin }, null, 2)}\n`);
  } catch (cause) {
    throw new AppError(
      'INVALID',
      `Cannot write ${path}: ${messageOf(cause)}. Choose another file with OPSBRO_LOGIN_FILE.`,
    );
  }
}
