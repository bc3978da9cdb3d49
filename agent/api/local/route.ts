import type { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { ENDPOINTS, type Endpoint, type Endpoints, type Method } from './endpoints';
import type { LocalApi } from './local-api';

export interface Route {
  readonly method: Method;
  readonly path: RegExp;
  /** @param name the decoded path parameter */
  readonly answer: (api: LocalApi, name: string, body: string, query: URLSearchParams) => unknown;
}

/** One handler for each endpoint of a topic. Their return types become those of the client. */
export type Handlers<Topic extends keyof Endpoints> = Record<
  keyof Endpoints[Topic],
  Route['answer']
>;

export function routesOf<Topic extends keyof Endpoints>(
  topic: Topic,
  handlers: Handlers<Topic>,
): Route[] {
  return Object.entries<Endpoint>(ENDPOINTS[topic]).map(([name, { method, path }]) => ({
    method,
    path: patternOf(path),
    answer: handlers[name as keyof Endpoints[Topic]],
  }));
}

function patternOf(path: string): RegExp {
  const source = path
    .replace('/:name?', '(?:/([^/]+))?')
    .replace(':name+', '(.+)')
    .replace(':name', '([^/]+)');
  return new RegExp(`^${source}$`);
}

/** @throws {AppError} INVALID, quoting `expected` */
export function parseBody<Body>(schema: z.ZodType<Body>, body: string, expected: string): Body {
  const read = schema.safeParse(parseJson(body));
  if (read.success) return read.data;
  throw new AppError('INVALID', `Expected ${expected} as the body.`);
}
