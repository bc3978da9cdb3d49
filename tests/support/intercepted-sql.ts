import type { Sql } from '@/server/db/database';

type Model = Readonly<Record<string, (given: unknown) => Promise<unknown>>>;

/** @param call the SQL text, or a Prisma call such as `zone.findMany` */
export type Interceptor = <Result>(run: () => Promise<Result>, call: string) => Promise<Result>;

/** Passes every statement and every Prisma call through `intercept`, to delay or fail it. */
export function interceptedSql(sql: Sql, intercept: Interceptor): Sql {
  return {
    query: (text, values) => intercept(() => sql.query(text, values), text),
    prisma: new Proxy(sql.prisma, {
      get: (prisma, name: string) =>
        new Proxy(Reflect.get(prisma, name) as Model, {
          get: (model, operation: string) => (given: unknown) =>
            intercept(async () => await model[operation]?.(given), `${name}.${operation}`),
        }),
    }),
  };
}
