import { z } from 'zod';

const path = z.string().min(1);
const reading = { program: z.string(), madeAtMs: z.number() };

/** The job that a transfer process reads from stdin. It may contain a password. */
export const transferJob = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('dump'),
    /** A temporary copy of the embedded database, which is opened without fsync, or a connection string. */
    source: z.union([z.strictObject({ directory: path }), z.strictObject({ url: z.string() })]),
    file: path,
    /** The server's data directory, with its dashboards and keys. */
    serverDirectory: path,
    withKeys: z.boolean(),
    /** A user is waiting, so it runs at normal priority. */
    isUrgent: z.boolean(),
    ...reading,
  }),
  z.strictObject({
    kind: z.literal('verify'),
    file: path,
    /** A temporary directory for the test restore. */
    scratch: path,
    migrationsDirectory: path,
  }),
  z.strictObject({
    kind: z.literal('take-over'),
    directory: path,
    draft: path,
    major: z.string(),
    migrationsDirectory: path,
    ...reading,
  }),
]);

export type TransferJob = z.infer<typeof transferJob>;

/** Events written to stdout as JSON lines, ending with `done` or `failed`. */
export const transferEvent = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('step'), step: z.string() }),
  z.strictObject({ kind: z.literal('done'), rows: z.number(), sizeBytes: z.number() }),
  z.strictObject({ kind: z.literal('failed'), code: z.string(), message: z.string() }),
]);

export type TransferEvent = z.infer<typeof transferEvent>;
