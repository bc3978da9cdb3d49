import {
  coerceParameter,
  isDefinition,
  type ParameterDefinition,
  type ParameterValue,
  parameterDefinition,
} from '@/common/base/parameter';
import { spelledText, spelledValue, typedValue, valueAt } from '@/common/base/yaml-as-typed';
import { PARAMETERS_FILE } from './level-parameters';
import type { PackLevels, PackTexts } from './pack-edit';

/** Optional bounds from the definition. */
interface ParameterBounds {
  readonly multiline?: boolean;
  readonly unit?: string;
  readonly min?: number;
  readonly max?: number;
  readonly choices?: readonly (string | number)[];
}

/** A parameter form field. */
export interface ParameterField
  extends Pick<ParameterDefinition, 'type' | 'help'>,
    ParameterBounds {
  readonly name: string;
  readonly isSecret: boolean;
  /** It is set at the level that is edited. */
  readonly isSet: boolean;
  /** The value at that level; null if unset or secret. */
  readonly own: ParameterValue | null;
  /** A mapping's value as YAML, if JSON would change one of its numbers, such as `8.10`. */
  readonly ownText?: string;
  /** The inherited value; null for a secret. */
  readonly inherited: ParameterValue | null;
}

type Levels = Pick<PackLevels, 'present' | 'below'>;

/** Parameters settable at a level. Excludes program parameters, which are host-only. */
export function parameterFields(pack: string, { present, below }: Levels): ParameterField[] {
  const own = parametersAt(pack, present);
  const weaker = below.map((level) => parametersAt(pack, level));
  return [...definitionsOf([...weaker, own])]
    .filter(([, { program }]) => program !== true)
    .map(([name, definition]) => {
      const { type, help, secret: isSecret = false } = definition;
      const inherited = weaker.findLast((level) => level.has(name))?.get(name);
      return {
        name,
        type,
        help,
        isSecret,
        isSet: own.has(name),
        ...boundsOf(definition),
        own: isSecret ? null : declaredValue(coerceParameter(definition, own.get(name))),
        ...(type === 'mapping' &&
          ownTextOf(present.get(`${pack}/${PARAMETERS_FILE}`) ?? '', [name])),
        inherited: isSecret ? null : declaredValue(coerceParameter(definition, inherited)),
      };
    });
}

/** @param keys of the mapping or its definition in the file */
export function ownTextOf(text: string, keys: readonly string[]): Pick<ParameterField, 'ownText'> {
  const declared = valueAt(spelledValue(text, { merge: true, uniqueKeys: false }), keys);
  const value = isDefinition(declared) ? valueAt(declared, ['default']) : declared;
  if (value === undefined) return {};
  const ownText = spelledText(value);
  return ownText === spelledText(JSON.parse(JSON.stringify(value))) ? {} : { ownText };
}

function boundsOf({ unit, min, max, choices, multiline }: ParameterDefinition): ParameterBounds {
  return {
    ...(multiline === undefined ? {} : { multiline }),
    ...(unit === undefined ? {} : { unit }),
    ...(min === undefined ? {} : { min }),
    ...(max === undefined ? {} : { max }),
    ...(choices === undefined ? {} : { choices }),
  };
}

type DeclaredValues = ReadonlyMap<string, unknown>;

function parametersAt(pack: string, texts: PackTexts): DeclaredValues {
  const parsed: unknown = typedValue(texts.get(`${pack}/${PARAMETERS_FILE}`) ?? '');
  return new Map(Object.entries(Object(parsed)));
}

function definitionsOf(
  levels: readonly DeclaredValues[],
): ReadonlyMap<string, ParameterDefinition> {
  const found = levels.flatMap((level) =>
    [...level].flatMap(([name, declared]) => {
      const definition = parameterDefinition.safeParse(declared).data;
      return definition === undefined ? [] : [[name, definition] as const];
    }),
  );
  return new Map(found);
}

/** Reads a plain value or a definition's default. */
function declaredValue(declared: unknown): ParameterValue | null {
  if (declared === undefined) return null;
  return parameterDefinition.safeParse(declared).data?.default ?? (declared as ParameterValue);
}
