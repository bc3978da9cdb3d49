import { z } from 'zod';
import { scopesIncluding } from '@/common/admin/api-token';
import { appRouter } from '@/server/api/app-router';
import type { Policy } from '@/server/platform/policy';
import {
  addResponseFields,
  deprecatedPaths,
  deprecation,
  markRequestFields,
  successorOf,
} from './deprecations';
import { type ProcedureTypes, readProcedures } from './read-procedures';
import { type JsonSchema, SCHEMAS } from './type-schema';

/** tRPC's runtime definition of a procedure. */
interface Definition {
  readonly type: 'query' | 'mutation' | 'subscription';
  readonly inputs: readonly unknown[];
  readonly meta?: { readonly policy: Policy };
}

/**
 * Generates the router's OpenAPI 3.1 document: inputs from validation schemas, responses from
 * inferred types, permissions from policies, and descriptions from comments.
 * @param directory the project root
 */
export function openApiDocument(directory: string, version: string) {
  const { procedures, schemas } = readProcedures(directory);
  const described = procedures.map((types) => ({ types, definition: definitionOf(types.path) }));
  const calls = described.filter(({ definition }) => definition.type !== 'subscription');
  const streams = described.filter(({ definition }) => definition.type === 'subscription');
  const named = Object.entries(schemas).map(([name, schema]) => [name, addResponseFields(schema)]);
  const deprecatedFields = described.flatMap(({ types, definition }) => {
    const paths = deprecatedPaths(types.output, schemas);
    if (paths.length === 0) return [];
    if (definition.type !== 'subscription') return [[types.path, paths] as const];
    throw new Error(`The subscription ${types.path} must use standard names instead of ${paths}.`);
  });
  const document = {
    openapi: '3.1.0',
    info: {
      title: 'OpsBro',
      version,
      description: ABOUT,
      license: { name: 'MIT', identifier: 'MIT' },
    },
    servers: [{ url: '/' }],
    paths: Object.fromEntries(calls.map((call) => [`/api/trpc/${call.types.path}`, pathOf(call)])),
    'x-subscriptions': Object.fromEntries(streams.map((one) => [one.types.path, streamOf(one)])),
    components: {
      schemas: { ...Object.fromEntries(named), Problem: PROBLEM },
      securitySchemes: SECURITY,
    },
  };
  return { document, deprecatedFields: Object.fromEntries(deprecatedFields) };
}

interface Described {
  readonly types: ProcedureTypes;
  readonly definition: Definition;
}

function definitionOf(path: string): Definition {
  // Keyed by path at runtime, although the declared type is nested and less detailed.
  const procedures: unknown = appRouter._def.procedures;
  const found = (procedures as Readonly<Record<string, { _def: Definition } | undefined>>)[path];
  if (found === undefined) throw new Error(`Procedure ${path} not found in the router.`);
  return found._def;
}

function pathOf({ types, definition }: Described) {
  const input = inputOf(definition);
  const operation = {
    operationId: types.path,
    tags: [types.path.split('.', 1)[0] ?? ''],
    ...wordsOf(types),
    security: securityOf(definition, types.path),
    'x-policy': policyOf(definition, types.path),
  };
  const responses = {
    200: answer(
      'Successful response.',
      envelope({ result: { data: { json: addResponseFields(types.output) } } }),
    ),
    429: TOO_MANY,
    default: answer('The request was rejected or failed.', { $ref: `${SCHEMAS}Problem` }),
  };
  if (definition.type === 'query') {
    const parameters = input && [{ name: 'input', in: 'query', ...input }];
    return { get: { ...operation, ...(parameters && { parameters }), responses } };
  }
  return { post: { ...operation, ...(input && { requestBody: input }), responses } };
}

function streamOf({ types, definition }: Described) {
  const schema = schemaOf(definition);
  return {
    ...wordsOf(types),
    'x-policy': policyOf(definition, types.path),
    ...(schema && { input: inputSchema(schema), required: isRequired(schema) }),
    output: types.output,
  };
}

function inputOf(definition: Definition) {
  const schema = schemaOf(definition);
  if (schema === undefined) return undefined;
  const content = json(envelope({ json: inputSchema(schema) }));
  return { required: isRequired(schema), content };
}

function schemaOf({ inputs }: Definition): z.ZodType | undefined {
  const [input, ...others] = inputs;
  if (input === undefined) return undefined;
  if (input instanceof z.ZodType && others.length === 0) return input;
  throw new Error('A procedure must have exactly one zod input schema.');
}

function inputSchema(schema: z.ZodType): JsonSchema {
  const { $schema: _dialect, ...converted } = z.toJSONSchema(schema, { io: 'input' });
  return markRequestFields(converted as JsonSchema);
}

function isRequired(schema: z.ZodType): boolean {
  return !schema.safeParse(undefined).success;
}

function policyOf({ meta }: Definition, path: string): Policy {
  if (meta === undefined) throw new Error(`${path} has no access policy.`);
  return meta.policy;
}

/** The required token scope, or a browser session if tokens are not allowed. */
function securityOf(definition: Definition, path: string) {
  const { role, proven, ruleScope } = policyOf(definition, path);
  if (role === 'anyone') return [];
  const right = definition.type === 'mutation' ? 'write' : 'read';
  const token = { token: [`${path.split('.', 1)[0]}:${right}`] };
  const others = ruleScope === undefined ? [] : scopesIncluding(ruleScope);
  const tokens = [token, ...others.map((scope) => ({ token: [scope] }))];
  return proven ? [{ session: [] }] : [...tokens, { session: [] }];
}

function wordsOf({ path, about }: ProcedureTypes) {
  const successor = successorOf(path);
  if (successor !== undefined) return deprecation(successor);
  const description = about.replaceAll(/\s+/g, ' ').trim();
  return description === '' ? {} : { description };
}

function answer(description: string, schema: JsonSchema) {
  return { description, content: json(schema) };
}

function json(schema: JsonSchema) {
  return { 'application/json': { schema } };
}

interface Nested {
  readonly [key: string]: JsonSchema | Nested;
}

/** The wire envelope: nested objects with one required property each. */
function envelope(content: Nested): JsonSchema {
  const [[key, inner] = ['', {}]] = Object.entries(content);
  const schema = key === 'json' ? (inner as JsonSchema) : envelope(inner as Nested);
  return { type: 'object', properties: { [key]: schema }, required: [key] };
}

const ABOUT = `The API provides every dashboard operation. A query is \`GET /api/trpc/<path>?input=<JSON>\`, a mutation \`POST /api/trpc/<path>\` with a JSON body; both wrap the input as \`{"json": …}\`. Timestamps are milliseconds since the Unix epoch (their names end in \`Ms\`) and IDs are strings. A response may include \`meta\` beside \`json\`, which marks numbers that JSON cannot represent; it can be ignored. New fields may appear in responses. Subscriptions, under \`x-subscriptions\`, are served over the WebSocket \`/ws\` in tRPC's protocol.`;

const PROBLEM: JsonSchema = envelope({
  error: {
    json: {
      type: 'object',
      properties: {
        message: { type: 'string', description: 'Human-readable error message.' },
        code: { type: 'number', description: 'JSON-RPC error code for `data.code`.' },
        data: {
          type: 'object',
          properties: {
            code: { type: 'string', description: 'Such as `NOT_FOUND`, `FORBIDDEN`.' },
            httpStatus: { type: 'number' },
            path: { type: 'string' },
            reason: { anyOf: [{ type: 'null' }, { type: 'string' }] },
          },
          required: ['code', 'httpStatus'],
        },
      },
      required: ['message', 'code', 'data'],
    },
  },
});

const TOO_MANY = {
  ...answer('Rate limit exceeded. Retry after the indicated delay.', { $ref: `${SCHEMAS}Problem` }),
  headers: {
    'Retry-After': { description: 'Seconds to wait.', schema: { type: 'integer', minimum: 1 } },
  },
};

const SECURITY = {
  token: {
    type: 'http',
    scheme: 'bearer',
    description:
      'An API token, created under Settings → API tokens. It is limited by its scopes and by the permissions of its owner.',
  },
  session: {
    type: 'apiKey',
    in: 'cookie',
    name: 'better-auth.session_token',
    description: 'Browser session cookie.',
  },
};
