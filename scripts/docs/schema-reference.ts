import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { RULE_TYPES } from '@/agent/compliance/definitions/rule-types';
import { settings } from '@/agent/config/config';
import { VARIABLES } from '@/agent/config/settings-from-environment';
import { code, prose, table } from './markdown';

/** The parts of JSON Schema that the reference shows. */
interface Schema {
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly required?: readonly string[];
}

type Content = { readonly content?: Readonly<Record<string, { readonly schema: Schema }>> };

interface Operation {
  readonly operationId: string;
  readonly description?: string;
  readonly security?: readonly { readonly token?: readonly string[] }[];
  readonly 'x-policy'?: Readonly<Record<string, unknown>>;
  readonly requestBody?: Content;
  readonly parameters?: readonly Content[];
}

function jsonSchema(schema: z.ZodType, io: 'input' | 'output' = 'input'): Schema {
  return z.toJSONSchema(schema, { io, unrepresentable: 'any' }) as Schema;
}

export function settingsReference(): string[] {
  return [table(['Key', 'Variable', 'Description'], settingRows(jsonSchema(settings), ''))];
}

function settingRows(
  { properties = {}, additionalProperties }: Schema,
  prefix: string,
): string[][] {
  if (typeof additionalProperties === 'object') {
    return settingRows(additionalProperties, `${prefix}<name>.`);
  }
  const variables: Readonly<Record<string, string>> = VARIABLES;
  return Object.entries(properties).flatMap(([name, schema]) => {
    const key = `${prefix}${name}`;
    const variable = key in variables ? `OPSBRO_${variables[key]}` : '';
    return [
      [code(key), code(variable), schema.description ?? ''],
      ...settingRows(schema, `${key}.`),
    ];
  });
}

export function ruleTypeReference(): string[] {
  return RULE_TYPES.flatMap(({ name, summary, proof, parameters }) => {
    const { properties = {}, required = [] } = jsonSchema(parameters);
    // The input schema omits the default of a transformed value.
    const parsed = jsonSchema(parameters, 'output').properties;
    const rows = Object.entries(properties).map(([key, schema]) => {
      const fallback = JSON.stringify(schema.default ?? parsed?.[key]?.default) ?? '';
      const values = schema.enum === undefined ? '' : ` Values: ${schema.enum.join(', ')}.`;
      const help = `${schema.description ?? ''}${values}`;
      return [code(key), required.includes(key) ? 'Required' : code(fallback), help];
    });
    return [
      `## ${name}`,
      prose(summary),
      `**Compliant when:** ${prose(proof)}`,
      table(['Parameter', 'Default', 'Description'], rows),
    ];
  });
}

export function apiReference(): string[] {
  const { paths }: { paths: Record<string, Record<string, Operation>> } = JSON.parse(
    readFileSync('server/api/openapi/openapi.json', 'utf8'),
  );
  const routers = new Map<string, string[][]>();
  for (const [method, operation] of Object.values(paths).flatMap((path) => Object.entries(path))) {
    const [router = ''] = operation.operationId.split('.');
    routers.set(router, [...(routers.get(router) ?? []), operationRow(method, operation)]);
  }
  return [...routers].flatMap(([router, rows]) => [
    `### ${router}`,
    table(['Procedure', 'Method', 'Policy', 'Token scope', 'Input', 'Description'], rows),
  ]);
}

function operationRow(method: string, operation: Operation): string[] {
  const { operationId, description = '', security = [], requestBody, parameters } = operation;
  const body = (requestBody ?? parameters?.[0])?.content?.['application/json']?.schema;
  const { properties = {}, required = [] }: Schema = body?.properties?.json ?? {};
  const fields = Object.keys(properties).map((key) => (required.includes(key) ? key : `${key}?`));
  const policy = Object.entries(operation['x-policy'] ?? {})
    .filter(([key]) => key !== 'ruleScope')
    .map(([key, value]) => (value === true ? key : `${key}: ${value}`));
  return [
    code(operationId),
    method.toUpperCase(),
    policy.join(', '),
    security
      .flatMap(({ token = [] }) => token)
      .map(code)
      .join(' or '),
    code(fields.join(', ')),
    description,
  ];
}
