import { clipped, firstSentence } from '@/common/base/text';
import { type Condition, subjectName } from '../alert';
import { declaredTraits } from '../condition-meaning';
import { sourceOf, traitsOf } from '../problem-sources';
import type { Named, Tense } from './title';

const OUTPUT_LENGTH_MAX = 240;

/** Introduces an output that is not a new problem. */
const LEADS: Readonly<Partial<Record<Tense, string>>> = { still: 'Still open', over: 'Resolved' };

/** The subject's own words for this tense, if it has any. */
export function headlineOf({ condition, severity, isFlapping }: Named, tense: Tense): string {
  if (isFlapping || (sourceOf(condition) === 'monitor' && tense !== 'now')) return '';
  if (tense === 'gone') return '';
  if (tense === 'was') return outputOf({ text: condition.title ?? '', severity });
  if (tense === 'over') return severity === 'unknown' ? '' : recoveryOf(condition);
  return condition.severity === severity ? problemOf(condition) : '';
}

function problemOf(condition: Condition): string {
  const hasOutput = ['check', 'monitor'].includes(sourceOf(condition));
  return hasOutput ? outputOf(condition) : firstLine(condition.title);
}

function recoveryOf(condition: Condition): string {
  if (condition.severity !== 'ok' || traitsOf(sourceOf(condition)).endedState) return '';
  return condition.kind === 'check' ? outputOf(condition) : firstSentence(condition.text);
}

function outputOf({ text, severity }: Pick<Condition, 'text' | 'severity'>): string {
  const line = firstLine(text);
  return line.toLowerCase() === severity ? '' : line;
}

function firstLine(text = ''): string {
  return text.trim().split(/[\r\n]/, 1)[0] ?? '';
}

/** `db-1: /data is 100 % full`, `Resolved on db-1: /data is 40 % full` */
export function quoted(
  { condition, severity }: Named,
  headline: string,
  nodes: string,
  tense: Tense,
): string {
  const { kind, check, item, neverWorked } = condition;
  const name = subjectName(condition);
  const output = clipped(headline.replace(/ \(threshold [^)]*\)/, ''), OUTPUT_LENGTH_MAX);
  const unknown = `${name} ${neverWorked ? 'needs set-up' : 'has no result'}: ${output}`;
  if (sourceOf(condition) === 'monitor')
    return { unknown, warning: `${name}: ${output}`, critical: `${name} is down: ${output}` }[
      severity
    ];
  const place = [LEADS[tense], nodes].filter(Boolean).join(' on ');
  if (kind === 'external') return [place, output].filter(Boolean).join(': ');
  if (severity === 'unknown') return `${place}: ${unknown}`;
  // The output of a plugin or of a user's own check may not say what it is about.
  const isClear = item !== undefined || declaredTraits(condition).namesSubject;
  return `${place}: ${output}${isClear ? '' : ` (${check})`}`;
}
