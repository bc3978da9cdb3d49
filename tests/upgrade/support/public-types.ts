import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Client, ClientOptions, OpsbroError } from 'opsbro/client';
import { API, type Type } from 'typescript/sync';
import type { CollectContext, Collector, Outcome } from '@/agent/collectors/define-collector';
import type { FileSystemSpace, InterfaceAddress } from '@/agent/collectors/host';
import type { Handler, HandlerContext, HandlerEvents } from '@/agent/packs/define-handler';
import type { PackAskTools, PackFunction } from '@/common/expression/pack-function';
import { CURRENT } from './paths';

/** @public Read through the compiler below: what pack code and client scripts pass and receive. */
export interface PublicTypes {
  collector: Collector;
  collectorContext: CollectContext;
  collectorResult: Outcome<unknown>;
  hostRun: Awaited<ReturnType<CollectContext['host']['run']>>;
  hostSpace: FileSystemSpace;
  hostAddress: InterfaceAddress;
  handler: Handler;
  handlerContext: HandlerContext;
  handlerEvent: HandlerEvents;
  function: PackFunction;
  functionContext: PackAskTools;
  client: keyof Client;
  clientOptions: ClientOptions;
  clientError: Omit<OpsbroError, keyof Error>;
}

/** The compiler's name for a private field. */
const PRIVATE = /^__#/;

/** The members and literal values of `PublicTypes`. */
export function publicTypePaths(): string[] {
  const api = new API({ cwd: CURRENT });
  try {
    const config = join(CURRENT, 'tests/upgrade/support/tsconfig.public-types.json');
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    const file = project?.program.getSourceFile(fileURLToPath(import.meta.url));
    const exported = file && project?.checker.getSymbolAtLocation(file)?.getExports().values();
    const root = [...(exported ?? [])].find(({ name }) => name === 'PublicTypes');
    if (project === undefined || root === undefined)
      throw new Error(`PublicTypes was not found through ${config}.`);
    const { checker } = project;

    const children = (path: string, type: Type): [string, Type | undefined][] => {
      if (type.isUnionType()) return type.getTypes().map((variant) => [path, variant]);
      if (type.isTypeReference() && (checker.isArrayType(type) || checker.isTupleType(type))) {
        return checker.getTypeArguments(type).map((item) => [`${path}[]`, item]);
      }
      const isObject = type.isObjectType() || type.isIntersectionType();
      if (
        !isObject ||
        /^(AbortSignal|ReadonlySet|ReadonlyMap|Uint8Array|Buffer)$/.test(
          type.getSymbol()?.name ?? '',
        )
      )
        return [];
      const members = checker.getPropertiesOfType(type).filter(({ name }) => !PRIVATE.test(name));
      return members.map((member) => [`${path}.${member.name}`, checker.getTypeOfSymbol(member)]);
    };
    const walk = (path: string, type: Type | undefined, seen: readonly number[]): string[] => {
      if (type === undefined || seen.includes(type.id)) return [path];
      if (type.isStringLiteralType()) return [path, `${path} = "${type.value}"`];
      return [
        path,
        ...children(path, type).flatMap(([at, child]) => walk(at, child, [...seen, type.id])),
      ];
    };
    return walk('type', checker.getDeclaredTypeOfSymbol(root), []);
  } finally {
    api.close();
  }
}
