import { AppError } from './errors';
import { nearest } from './nearest';

/** The likely meanings of abbreviations, the most likely first. */
const MEANINGS: readonly (readonly [abbreviations: string, zones: string])[] = [
  ['BST', 'Europe/London or Asia/Dhaka'],
  ['IST', 'Asia/Kolkata, Europe/Dublin or Asia/Jerusalem'],
  ['CST CDT CT', 'America/Chicago or Asia/Shanghai'],
  ['EST EDT ET', 'America/New_York'],
  ['MST MDT MT', 'America/Denver or America/Phoenix'],
  ['PST PDT PT', 'America/Los_Angeles or Asia/Manila'],
  ['AST ADT', 'America/Halifax or Asia/Riyadh'],
  ['NST NDT', 'America/St_Johns'],
  ['SST', 'Asia/Singapore or Pacific/Pago_Pago'],
  ['ART', 'America/Argentina/Buenos_Aires'],
  ['ECT', 'America/Guayaquil or Europe/Paris'],
  ['ACT', 'America/Rio_Branco or Australia/Darwin'],
  ['CEST MEZ MESZ', 'Europe/Paris or Europe/Berlin'],
  ['EEST', 'Europe/Athens'],
  ['WEST', 'Europe/Lisbon'],
  ['AEST AEDT AET', 'Australia/Sydney or Australia/Brisbane'],
  ['NZST NZDT', 'Pacific/Auckland'],
  ['MSK', 'Europe/Moscow'],
  ['KST', 'Asia/Seoul'],
  ['SGT', 'Asia/Singapore'],
  ['BRT', 'America/Sao_Paulo'],
  ['SAST', 'Africa/Johannesburg'],
  ['Z', 'UTC'],
];
/** The names of three letters that mean the same to everyone. Node.js accepts others too. */
const UNAMBIGUOUS = /^(?:UTC|UCT|GMT|[CEMW]ET|HST|JST|[CE]AT|PRC|RO[CK])$/i;
/** Node.js reads these as a zone that is hours away from their usual meaning. */
const MISREAD = /^(?:[ABNS]ST|ART|[AE]CT)$/i;

/** Why a time zone is unknown or doubtful, with a suggestion. */
export function timeZoneProblem(name: string): string | undefined {
  const zone = resolved(name);
  if (zone !== undefined && !/^[a-z]/i.test(name))
    return `agents on Node.js 20 cannot use the time zone ${name}; expected a name such as ${similarZone(name)}`;
  const isAbbreviation = /^[a-z]{3}$/i.test(name) && !UNAMBIGUOUS.test(name);
  if (zone !== undefined && !isAbbreviation) return undefined;
  const meanings = MEANINGS.find(([names]) => names.split(' ').includes(name.toUpperCase()))?.[1];
  const found = JSON.stringify(name.slice(0, 64));
  const expected = `expected a name such as ${meanings ?? zone ?? similarZone(name)}`;
  return zone === undefined
    ? `unknown time zone ${found}; ${expected}`
    : `ambiguous time zone ${found}, which OpsBro reads as ${zone}; ${expected}`;
}

/** @throws {AppError} INVALID for an unknown zone, with a suggestion */
export function requireTimeZone(name: string): void {
  if (!isKnownTimeZone(name)) throw new AppError('INVALID', timeZoneWarnings(name).join(''));
}

/** The problem of a zone as a sentence, if it has one. */
export function timeZoneWarnings(name: string | undefined): string[] {
  const problem = name === undefined ? undefined : timeZoneProblem(name);
  return problem === undefined ? [] : [sentenceOf(problem)];
}

/** Whether a zone can be evaluated, even if it is ambiguous. */
export function isKnownTimeZone(name: string): boolean {
  return resolved(name) !== undefined;
}

/** Whether it is unknown, or far from its usual meaning. */
export function isMisreadTimeZone(name: string): boolean {
  return !isKnownTimeZone(name) || MISREAD.test(name);
}

/** The zone of this host or browser. */
export function localTimeZone(): string {
  const { timeZone = '' } = new Intl.DateTimeFormat().resolvedOptions();
  // An invalid TZ variable gives no name or an unknown one, and the clock shows UTC.
  return resolved(timeZone) ?? 'UTC';
}

function sentenceOf(problem: string): string {
  return `${problem.charAt(0).toUpperCase()}${problem.slice(1)}.`;
}

/** Creating a formatter is slow. Only valid names are cached. */
const known = new Map<string, string>();

function resolved(timeZone: string): string | undefined {
  const key = timeZone.toLowerCase();
  try {
    if (!known.has(key))
      known.set(key, new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone);
  } catch {
    return undefined;
  }
  return known.get(key);
}

function similarZone(name: string): string {
  const [, sign, hours] = /^(?:UTC|GMT)? ?([+-])(0?[1-9]|1[0-2])(?::?00)?$/i.exec(name) ?? [];
  if (hours !== undefined)
    return `Europe/Paris, or Etc/GMT${sign === '+' ? '-' : '+'}${Number(hours)} for this fixed offset`;
  const cityOf = (zone: string): string => zone.replace(/.*\//, '').replaceAll(' ', '_');
  const zones = Intl.supportedValuesOf('timeZone');
  const city = nearest(cityOf(name.slice(0, 64)), zones.map(cityOf));
  return zones.find((zone) => cityOf(zone) === city) ?? 'Europe/Paris';
}
