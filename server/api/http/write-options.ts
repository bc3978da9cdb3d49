import type { IncomingMessage } from 'node:http';
import { AppError } from '@/common/base/errors';
import { coerceBoolean } from '@/common/base/typed-values';

export interface WriteOptions {
  /** Keep the sender's `node` label. */
  readonly honorsLabels: boolean;
  /** OTLP resource attributes to add to every series. */
  readonly promoted: readonly string[];
}

/** @throws {AppError} INVALID */
export function writeOptions({ url = '' }: IncomingMessage): WriteOptions {
  const query = new URLSearchParams(url.split('?')[1]);
  const honorsLabels = coerceBoolean(query.get('honor_labels') ?? false);
  if (typeof honorsLabels !== 'boolean')
    throw new AppError('INVALID', 'honor_labels: expected true or false.');
  return { honorsLabels, promoted: query.getAll('promote').flatMap((list) => list.split(',')) };
}
