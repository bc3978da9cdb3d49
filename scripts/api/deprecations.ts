import { STANDARD_AREAS, standardField } from '@/common/base/standard-names';
import { type JsonSchema, SCHEMAS } from './type-schema';

type Schemas = Readonly<Record<string, JsonSchema>>;

const PROCEDURES: Readonly<Record<string, string>> = {
  'account.prove': 'account.reauthenticate',
  'checks.tell': 'checks.submit',
  'demonstration.wish': 'demo.trigger',
  'enrolment.askNewKey': 'enrolment.rotateNodeKey',
  'enrolment.settle': 'enrolment.resolveConflict',
};

const REQUEST_FIELDS: Readonly<Record<string, string>> = {
  awayMs: 'offlineTimeoutMs',
  claimant: 'duplicateId',
  endsWhenWell: 'expiresOnRecovery',
  gatherMs: 'groupWaitMs',
  goesOn: 'continue',
  standings: 'statuses',
  tellsRecovery: 'sendResolved',
};

/** @returns the standard name of a deprecated procedure */
export function successorOf(path: string): string | undefined {
  const [area = '', verb] = path.split('.');
  const standard = STANDARD_AREAS.get(area);
  return PROCEDURES[path] ?? (standard && `${standard}.${verb}`);
}

export function deprecation(successor: string): { deprecated: true; description: string } {
  return { deprecated: true, description: `Deprecated name of \`${successor}\`.` };
}

/** Marks the deprecated fields of an input schema and of those inside it. */
export function markRequestFields(schema: JsonSchema): JsonSchema {
  return mapObjects(schema, (object, properties) => {
    for (const [name, standard] of Object.entries(REQUEST_FIELDS)) {
      if (name in properties && standard in properties) {
        properties[name] = { ...properties[name], ...deprecation(standard) };
      }
    }
    return { ...object, properties };
  });
}

/** Adds the standard fields that the server adds to a response. */
export function addResponseFields(schema: JsonSchema): JsonSchema {
  return mapObjects(schema, (object, properties) => {
    const required = object.required?.flatMap((name) =>
      [name, standardField(name, properties) ?? []].flat(),
    );
    for (const [name, field] of Object.entries(properties)) {
      const standard = standardField(name, properties);
      if (standard === undefined) continue;
      if (standard in properties)
        throw new Error(`A response has both ${name} and ${standard}. Rename the newer field.`);
      properties[standard] = field;
      properties[name] = { ...field, ...deprecation(standard) };
    }
    return { ...object, properties, ...(required && { required }) };
  });
}

function mapObjects(
  schema: JsonSchema,
  change: (object: JsonSchema, properties: Record<string, JsonSchema>) => JsonSchema,
): JsonSchema {
  return JSON.parse(JSON.stringify(schema), (_key, value: JsonSchema | null) =>
    value?.type === 'object' && value.properties ? change(value, { ...value.properties }) : value,
  );
}

/** The deprecated fields of a response, in the form that `withStandardNames` reads. */
export function deprecatedPaths(
  schema: JsonSchema | boolean | undefined,
  named: Schemas,
  parents: readonly string[] = [],
): string[] {
  if (typeof schema !== 'object') return [];
  const { $ref, anyOf = [], items, additionalProperties, properties = {} } = schema;
  if ($ref !== undefined) {
    if (parents.includes($ref)) return [];
    return deprecatedPaths(named[$ref.slice(SCHEMAS.length)], named, [...parents, $ref]);
  }
  const below = (step: string, inner: JsonSchema | boolean | undefined): string[] =>
    deprecatedPaths(inner, named, parents).map((path) => `${step}.${path}`);
  const paths = [
    ...anyOf.flatMap((choice) => deprecatedPaths(choice, named, parents)),
    ...below('*', items ?? additionalProperties),
    ...Object.entries(properties).flatMap(([name, field]) => below(name, field)),
    ...Object.keys(properties).filter((name) => standardField(name, properties) !== undefined),
  ];
  return [...new Set(paths)];
}
