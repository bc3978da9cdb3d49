import { expect, test } from 'vitest';
import type { Condition } from '@/common/alerting/alert';
import { inBytes } from '@/common/alerting/channels/text/marked-text';
import { messageTexts } from '@/common/alerting/channels/text/message-texts';
import { externalSubject } from '@/common/alerting/problem-sources';
import { checkOf, MINUTE, nodeOf, START_MS, Watchroom } from '../engine/fleet';

const monitorOf = (title: string, severity: Condition['severity']): Condition => ({
  ...externalSubject(title, `monitors.${title.replace(/\W/g, '-')}`),
  monitor: { name: title, title, target: '' },
  severity,
  sinceMs: START_MS,
  text: 'refused',
});

/** Passes each round of results to an engine. */
function played(...rounds: (readonly Condition[])[]) {
  const room = new Watchroom();
  for (const round of rounds) {
    room.see(...round);
    room.pass(MINUTE);
  }
  const message = room.sent.at(-1)?.message;
  if (message === undefined) throw new Error('nothing was sent');
  const texts = messageTexts(message);
  return {
    subject: texts.subject(500),
    long: texts.long(inBytes(10_000)),
    short: texts.short(inBytes(10_000)),
    stored: room.saved().incidents[0]?.title,
  };
}

test.each([
  ['shop', monitorOf('shop', 'critical')],
  ['nginx front', monitorOf('nginx front', 'warning')],
  ['iPhone API', monitorOf('iPhone API', 'critical')],
  ['gateway', nodeOf('gateway', 'critical')],
  ['mail', nodeOf('mail', 'warning')],
])('a message keeps the spelling of %s', (name, condition) => {
  expect(played([condition]).long.slice(0, name.length)).toBe(name);
});

test.each([
  [['critical'], 'shop: down since'],
  [['warning'], 'shop: warning since'],
  [['unknown', 'critical'], 'shop: down since'],
  [['warning', 'critical'], 'shop: warning → down since'],
  [['critical', 'ok'], 'shop: down → up since'],
] as const)('a monitor that is %j is not said to have been up', (states, line) => {
  const { long, short } = played(...states.map((state) => [monitorOf('shop', state)]));
  expect(long).toContain(line);
  expect(short).toContain(line);
});

test.each([
  [1, 3, '; 3 other alerts resolved'],
  [2, 1, '; new1 is down: refused; 1 other alert resolved'],
  [2, 2, '; new1 is down: refused; 2 other alerts resolved'],
  [3, 1, '; new1 is down: refused; new2 is down: refused; 1 other alert resolved'],
  [4, 0, '; new1 is down: refused; new2 is down: refused; 1 more alert'],
  [3, 0, '; new1 is down: refused; new2 is down: refused'],
])(
  'a subject with %i problems and %i recoveries counts them apart',
  (problems, recoveries, end) => {
    const some = (count: number, name: string, severity: Condition['severity']) =>
      Array.from({ length: count }, (_, at) => monitorOf(`${name}${at}`, severity));
    const { subject } = played(some(recoveries, 'old', 'critical'), [
      ...some(recoveries, 'old', 'ok'),
      ...some(problems, 'new', 'critical'),
    ]);
    expect(subject.slice(subject.indexOf(';'))).toBe(end);
  },
);

const cpu = (node: string, severity: Condition['severity'], text: string) =>
  checkOf(node, 'linux.cpu', severity, { text, summary: 'CPU usage' });
const failing = [
  cpu('a', 'critical', 'CPU is 99 % busy'),
  cpu('b', 'critical', 'CPU is 97 % busy'),
];
const recovered = [cpu('a', 'ok', 'CPU is 9 % busy'), cpu('b', 'ok', 'CPU is 7 % busy')];

test.each([
  ['one resolved node', [failing.slice(0, 1), recovered.slice(0, 1)], 'a: CPU is 99 % busy'],
  [
    'later results',
    [failing.slice(0, 1), recovered.slice(0, 1), [cpu('a', 'ok', 'idle')]],
    'a: CPU is 99 % busy',
  ],
  [
    'lost results before the recovery',
    [failing.slice(0, 1), [cpu('a', 'unknown', 'no data')], recovered.slice(0, 1)],
    'a: CPU is 99 % busy',
  ],
  ['several nodes', [failing], 'CPU usage: critical on a and b'],
  [
    'several severities',
    [[...failing, cpu('c', 'warning', 'CPU is 90 % busy')]],
    'CPU usage: critical on a and b and warning on c',
  ],
  ['several resolved nodes', [failing, recovered], 'CPU usage: was critical on a and b'],
])('the title for %s names no check ID', (_, rounds, title) => {
  expect(played(...rounds).stored).toBe(title);
});
