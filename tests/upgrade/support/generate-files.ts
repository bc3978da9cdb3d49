import * as fc from 'fast-check';
import { type FileForm, FORMS, VALUES } from './file-forms';

export interface Sample {
  /** Part of its path, and so of every error about it. */
  readonly id: string;
  readonly form: FileForm;
  readonly path: string;
  readonly text: string;
  /** The lines that differ from the form's defaults. */
  readonly varied: readonly string[];
}

const SLOT = /«(\w+) (.*?)»/g;

const plain = (text: string): string => text;
const quoting = fc.constantFrom(
  plain,
  plain,
  plain,
  plain,
  JSON.stringify,
  (text: string) => `'${text.replaceAll("'", "''")}'`,
);
const comment = fc.constantFrom('', '', '', ' # note', '   #4711: noisy', '\t#2 of them', '  ');
const layout = fc.constantFrom<(text: string) => string>(
  plain,
  (text) => `${text}\n`,
  (text) => `\ufeff${text}\n`.replaceAll('\n', '\r\n'),
  (text) => `#1 header\n---\n${text}\n`,
);
const change = fc.record({ slot: fc.nat(), value: fc.nat(), quoting, comment });
/** Few changes to each file, because one refused value would hide the others. */
const variation = fc.record({ changes: fc.array(change, { minLength: 1, maxLength: 2 }), layout });

export async function generateFiles(seed: number, countPerText: number): Promise<Sample[]> {
  const templates = FORMS.flatMap((form) => form.texts.map((text) => ({ form, text })));
  const options = { seed, unbiased: true, numRuns: countPerText * templates.length };
  const variations = await fc.sample(variation, options);
  return variations.map(({ changes, layout }, index) => {
    const { form, text: template } = templates[index % templates.length];
    const id = `sample-${index}`;
    const source = template.trim().replace('ID', id);
    const slots = [...source.matchAll(SLOT)].map((match) => match.index);
    const text = source.replace(SLOT, (match, pool, fallback, offset) => {
      const chosen = changes.find(({ slot }) => slots[slot % slots.length] === offset);
      if (chosen === undefined) return fallback;
      const endsLine = (source[offset + match.length] ?? '\n') === '\n';
      return (
        chosen.quoting(VALUES[pool][chosen.value % VALUES[pool].length]) +
        (endsLine ? chosen.comment : '')
      );
    });
    const defaults = source.replace(SLOT, '$2').split('\n');
    return {
      id,
      form,
      path: form.path.replace('ID', id),
      text: form.path.endsWith('.yaml') ? layout(text) : text,
      varied: text
        .split('\n')
        .filter((line, at) => line !== defaults[at])
        .map((line) => line.trim()),
    };
  });
}

/** A sample's file, and the rest of its pack. */
export function filesOf({ id, form, path, text }: Sample): Record<string, string> {
  const pack = { 'pack.yaml': `name: ${id}\nversion: 1.0.0\nsummary: A.\n`, ...form.beside };
  const others = path.startsWith('packs/') ? Object.entries(pack) : [];
  return {
    ...Object.fromEntries(others.map(([name, each]) => [`packs/${id}/${name}`, each])),
    [path]: text,
  };
}
