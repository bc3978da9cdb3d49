import { ROUTE_DOCS } from './route-docs';

export interface RouteEntry {
  readonly method: string;
  /** `:name` stands for a parameter. */
  readonly uri: string;
  readonly doc: string;
  /** `in` is path, query, form, json (a field of the body) or body (the whole body). */
  readonly parameters: readonly { name: string; in: string; doc: string }[];
}

/** Lists the calls that a route table accepts. */
export function routeIndex(
  routes: readonly { readonly method: string; readonly path: RegExp }[],
): RouteEntry[] {
  return routes
    .flatMap(({ method, path }) =>
      templatesOf(path).map((uri) => ({
        method,
        uri,
        ...documentationOf(`${method} ${uri}`),
      })),
    )
    .sort((left, right) => left.uri.localeCompare(right.uri, 'en'));
}

const DOCS = new Map(
  ROUTE_DOCS.flatMap(([routes, ...doc]) => expand(routes).map((route) => [route, doc] as const)),
);

function documentationOf(route: string): Pick<RouteEntry, 'doc' | 'parameters'> {
  const [doc = '', described = {}] = DOCS.get(route) ?? [];
  const parameters = Object.entries<string>(described).map(([key, help]) => {
    const [place = '', name = 'name'] = key.split('.');
    return { name, in: place, doc: help };
  });
  return {
    doc,
    parameters: parameters.filter((each) => each.in !== 'path' || route.includes(':name')),
  };
}

function templatesOf({ source }: RegExp): string[] {
  const plain = source
    .replace(/^\^|\$$/g, '')
    .replace(/(?:\[[^\]]+\]|\.|\\[dw])[+*]/g, ':name')
    .replace(/\{0,\d\}/g, '?')
    .replaceAll('\\', '')
    .replaceAll('(?:', '(')
    .replace(/\/\?$/, '');
  return [...new Set(expand(plain))];
}

/** Expands groups of alternatives, innermost first. */
function expand(pattern: string): string[] {
  const group = /\(([^()]*)\)(\??)/.exec(pattern);
  if (group === null) return [pattern];
  const [whole, inner = '', optional] = group;
  const choices = [...(optional === '' ? [] : ['']), ...inner.split('|')];
  return choices.flatMap((choice) => expand(pattern.replace(whole, choice)));
}
