import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { wire } from '@/common/protocol/wire';

const envelope = z.union([
  z.object({ method: z.string() }),
  z.object({ error: z.object({ code: z.number() }) }),
  z
    .looseObject({ result: z.record(z.string(), z.unknown()) })
    .refine((message) => !('error' in message)),
]);

type Frame = string | ArrayBuffer | Uint8Array;

/**
 * The encoder for tRPC's client, which throws from the socket event on an unexpected frame and
 * would crash the process. Such a frame closes the connection instead.
 */
export function linkEncoder(onNonsense: (error: AppError) => void) {
  return {
    encode: (message: unknown) => wire.encode(message),
    decode(frame: Frame): unknown {
      try {
        return checkEnvelope(wire.decode(frame));
      } catch (error) {
        onNonsense(
          new AppError('UNREACHABLE', `Invalid server response: ${messageOf(error)}.`, {
            cause: error,
          }),
        );
        return { id: null, result: { type: 'stopped' } };
      }
    },
  };
}

/** A response has a result or an error with a code. A server request has a method. */
function checkEnvelope(message: unknown): unknown {
  if (envelope.safeParse(message).success) return message;
  throw new Error('neither a result nor an error');
}
