import type { Operation } from '@prisma/client/runtime/client';
import type { Connection } from './connection';
import { type Prisma, PrismaClient } from './generated/client';
import {
  type PrismaCall,
  prismaAdapter,
  prismaCalls,
  type RunStatement,
  type Translate,
} from './prisma-adapter';

/**
 * Prisma's models. Unlike those of a plain client, a call starts immediately, returns an ordinary
 * promise, fails with the same error as SQL would, and rejects `undefined` in `where`.
 */
export type Entities = {
  readonly [Name in Uncapitalize<Prisma.ModelName>]: Operations<PrismaClient[Name]>;
};

type Operations<Model> = {
  readonly [Name in keyof Model & Operation]: <Given extends Prisma.Args<Model, Name>>(
    given?: Given & Known<Given, Prisma.Args<Model, Name>>,
  ) => Promise<Prisma.Result<Model, Given, Name>>;
};

/** Rejects unknown fields at any depth. TypeScript itself does so only in an inline literal. */
type Known<Given, Wanted> = Given extends Uint8Array | { toJSON(): unknown }
  ? Given
  : Given extends readonly (infer Item)[]
    ? readonly Known<Item, FieldOf<Wanted, number>>[]
    : Given extends object
      ? {
          [Key in keyof Given]: [FieldOf<Wanted, Key>] extends [never]
            ? never
            : Known<Given[Key], FieldOf<Wanted, Key>>;
        }
      : Given;

type FieldOf<Union, Key> = Union extends object
  ? Key extends keyof Union
    ? Union[Key]
    : never
  : never;

/** The open transaction that calls run in. */
export interface EntityScope {
  readonly run: RunStatement;
  /** Calls that are running or have failed. Each may have written only some of its rows. */
  incomplete: number;
}

/** The longest delay of a timer. */
const UNLIMITED_MS = 2 ** 31 - 1;

/** @param limitMs the time limit of the transactions that Prisma starts, as for a nested write */
export function createPrismaClient(
  connection: Connection,
  translate: Translate,
  limitMs: number,
): PrismaClient {
  return new PrismaClient({
    adapter: prismaAdapter(connection, translate),
    // The other formats capture a stack trace for every call.
    errorFormat: 'minimal',
    // By default, a write would fail after waiting 2 s for the embedded database.
    transactionOptions: { maxWait: UNLIMITED_MS, timeout: limitMs },
  });
}

interface Arguments {
  readonly where?: object;
  readonly data?: object;
}

type Model = Readonly<Record<string, (given: Arguments) => Promise<unknown>>>;

/** A view of the shared client. Without a scope, each call acquires its own session. */
export function entitiesOf(client: PrismaClient, scope?: EntityScope): Entities {
  const operationsOf = (model: Model): Model =>
    new Proxy(model, {
      get: (_, name) =>
        typeof name === 'string' && typeof model[name] === 'function'
          ? (given: Arguments = {}) => call(() => start(model, name, given), scope)
          : Reflect.get(model, name),
    });
  return new Proxy({} as Entities, {
    get(_, name) {
      const isModel = typeof name === 'string' && /^[a-z]/.test(name) && name in client;
      return isModel ? operationsOf(Reflect.get(client, name) as Model) : undefined;
    },
  });
}

async function call(work: () => Promise<unknown>, scope?: EntityScope): Promise<unknown> {
  const current: PrismaCall = { run: scope?.run };
  if (scope !== undefined) scope.incomplete += 1;
  try {
    const result = await prismaCalls.run(current, work);
    if (scope !== undefined) scope.incomplete -= 1;
    return result;
  } catch (error) {
    throw current.failure ?? error;
  }
}

/** Prisma merges concurrent `findUnique` calls into one statement, even across transactions. */
const UNBATCHED: Readonly<Record<string, string>> = {
  findUnique: 'findFirst',
  findUniqueOrThrow: 'findFirstOrThrow',
};

async function start(model: Model, operation: string, given: Arguments): Promise<unknown> {
  assertDefined(given.where, 'where');
  const unbatched = UNBATCHED[operation];
  if (unbatched === undefined) return await model[operation]?.(withWellFormedLists(given));
  return await model[unbatched]?.({ ...given, where: { AND: conditionsOf(given.where) } });
}

/** An update fails on a lone surrogate in a list, which is replaced in any other value. */
function withWellFormedLists(given: Arguments): Arguments {
  if (given.data === undefined || Array.isArray(given.data)) return given;
  const wellFormed = (item: unknown) => (typeof item === 'string' ? item.toWellFormed() : item);
  const entries = Object.entries(given.data).map(([key, value]: [string, unknown]) => [
    key,
    Array.isArray(value) ? value.map(wellFormed) : value,
  ]);
  return { ...given, data: Object.fromEntries(entries) };
}

/** Unwraps compound keys such as `userId_scope`, which only the unique operations accept. */
function conditionsOf(where: object = {}): unknown[] {
  const entries: [string, unknown][] = Object.entries(where);
  if (entries.length === 0) throw new Error('findUnique needs a key in where');
  return entries.map(([key, value]) => (key.includes('_') ? value : { [key]: value }));
}

/**
 * Prisma ignores an undefined condition, so a delete would match every row. Its own
 * `strictUndefinedChecks` would also apply to the authentication library and inside JSON values.
 */
function assertDefined(filter: unknown, path: string): void {
  if (typeof filter !== 'object' || filter === null || ArrayBuffer.isView(filter)) return;
  for (const [key, value] of Object.entries(filter)) {
    if (value === undefined) throw new Error(`${path}.${key} is undefined and would match any row`);
    assertDefined(value, `${path}.${key}`);
  }
}
