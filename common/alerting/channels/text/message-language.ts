import { DAY_MS } from '@/common/base/duration';
import { defineFunction } from '@/common/expression/define-function';
import { templateLanguage } from '@/common/expression/jinja/template-language';
import type { Language } from '@/common/expression/parser';
import { textOf } from '@/common/expression/show';
import { MARKS } from './marked-text';

const languages = new Map<string, Language>();

/**
 * The notification template language.
 * @param timeZone IANA name for formatting times
 */
export function messageLanguage(timeZone: string): Language {
  const known = languages.get(timeZone);
  if (known !== undefined) return known;
  const made = templateLanguage([...MARKS, CAPITALIZE_FIRST, clockIn(timeZone)]);
  languages.set(timeZone, made);
  return made;
}

const CAPITALIZE_FIRST = defineFunction({
  name: 'capitalize_first',
  group: 'string',
  summary: 'Capitalises the first letter only. Host names are left unchanged.',
  parameters: [{ name: 'text', kind: 'any', help: 'A string.' }],
  returns: 'a string',
  examples: [],
  run({ text }, { meter }) {
    const given = textOf(text, meter);
    // A first word with a dot, dash or digit is an identifier, as is an item before its check.
    return /^[a-z]+(\s(?!\()|$)/.test(given)
      ? given.charAt(0).toUpperCase() + given.slice(1)
      : given;
  },
});

function clockIn(timeZone: string) {
  const options = { hour: '2-digit', minute: '2-digit', timeZone } as const;
  const time = new Intl.DateTimeFormat('en-GB', { ...options, timeZoneName: 'short' });
  const date = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', timeZone });
  return defineFunction({
    name: 'clock',
    group: 'time',
    summary: 'Formats a Unix timestamp as a time of day, with the date if it is not today.',
    parameters: [{ name: 'seconds', kind: 'number', help: 'For example change.since.' }],
    returns: 'a string',
    examples: [],
    run({ seconds }, { wallMs }) {
      const atMs = seconds * 1_000;
      if (!(Math.abs(atMs) <= 8.64e15)) return '—';
      const day = date.format(atMs);
      const isToday = Math.abs(wallMs - atMs) < DAY_MS && day === date.format(wallMs);
      return isToday ? time.format(atMs) : `${day} ${time.format(atMs)}`;
    },
  });
}
