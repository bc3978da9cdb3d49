import { AppError } from '@/common/base/errors';
import { ExpressionError } from '@/common/expression/errors';
import type { DefinitionFile } from './pack-tree';

/**
 * Compiles the expression at `keys` in a file.
 * @throws {AppError} INVALID with the file, line and key
 */
export function withLocation<Made>(
  file: Pick<DefinitionFile, 'at'>,
  keys: readonly PropertyKey[],
  make: () => Made,
): Made {
  try {
    return make();
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    const key = keys.map(String).join('.');
    throw new AppError('INVALID', `${file.at(keys)}: ${key}: ${error.sentence}`, { cause: error });
  }
}

/** A file's compile error, if any. */
export function errorOf(compile: () => unknown): string | undefined {
  try {
    compile();
    return undefined;
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return error.message;
  }
}
