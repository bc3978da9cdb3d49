import { PUSH_BYTES_MAX } from '@/common/packs/pack-revision';

/** Far above what pages send. Bodies are parsed before authentication. */
export const BODY_BYTES_MAX = 64 * 1024;

export const TOO_LARGE = `The request is too large. The limit is ${BODY_BYTES_MAX / 1_024} KiB, or ${PUSH_BYTES_MAX / 1_048_576} MiB for packs, key-value entries and local commands.`;
