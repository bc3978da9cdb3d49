import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Condition, Severity } from '@/common/alerting/alert';
import { DEFAULT_TEXTS } from '@/common/alerting/channels/text/default-texts';
import { messageTexts } from '@/common/alerting/channels/text/message-texts';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import type { AlertSettings } from '@/common/alerting/engine/alert-settings';
import { suppressionText } from '@/common/alerting/engine/suppression';
import { savedAlerts } from '@/common/protocol/saved-alerts';
import { TEST_SEED } from '../../../support/seed';
import { AlertStore } from './alert-store';
import {
  checkOf,
  HOUR,
  MINUTE,
  nodeOf,
  routeOf,
  SECOND,
  settingsOf,
  silenceOf,
  Watchroom,
} from './fleet';

/** Names that start with a capital are monitors. */
const keyOf = (name: string) => (/^[A-Z]/.test(name) ? `external:monitor-${name}` : `node:${name}`);

class Site extends Watchroom {
  readonly store: AlertStore;
  readonly settings: AlertSettings;

  constructor(parents: Record<string, string[]>, edit: Partial<AlertSettings> = {}) {
    const children = Object.entries(parents).map(([name, own]) => ({
      key: keyOf(name),
      name,
      parents: own.map(keyOf),
    }));
    const fleet = { nodes: 9, relays: {}, roles: [], ...edit.fleet, children };
    const [settings, store] = [settingsOf({ ...edit, fleet }), new AlertStore()];
    super(settings, store);
    this.store = store;
    this.settings = settings;
  }

  set(severity: Severity | 'ok', ...names: string[]): void {
    this.see(...names.map((name) => this.conditionOf(name, severity)));
  }

  conditionOf(name: string, severity: Severity | 'ok'): Condition {
    const node = nodeOf(name, severity, { sinceMs: this.nowMs });
    if (keyOf(name) === node.key) return node;
    const monitor = { name, title: name, target: '' };
    const place = { nodeId: null, nodeName: '', zone: '', check: `monitors.${name}` };
    return { ...node, ...place, key: keyOf(name), kind: 'external', monitor };
  }

  /** Reports that these parents work now. */
  confirm(...names: string[]): void {
    this.engine.confirmParents(new Map(names.map((one) => [keyOf(one), this.nowMs])), this.nowMs);
    this.pass(0);
  }

  acknowledgeAll(): void {
    const ack = { by: 'Ada', atMs: this.nowMs, comment: '', untilMs: null, isSticky: false };
    for (const { id } of this.store.open) this.engine.acknowledge(id, ack, this.nowMs);
    this.pass(0);
  }

  why(name: string): string {
    const hold = this.engine.problem(keyOf(name), this.nowMs)?.hold;
    return hold ? suppressionText(hold, () => 'T') : '';
  }

  get titles(): readonly string[] {
    return this.store.open.filter((one) => one.closedMs === null).map(({ title }) => title);
  }

  /** The router fails, then what is behind it, and the notification is sent. */
  cut(...children: string[]): void {
    this.set('critical', 'Router');
    this.pass(5 * SECOND);
    this.set('critical', ...children);
    this.pass(10 * MINUTE);
  }
}

const BEHIND_ROUTER = { web: ['Router'], Shop: ['Router'] };
const ROUTER_DOWN = 'mail problem: Router is down';
const ROUTER_UP = 'mail recovery: Router is up again';
const WEB_DOWN = 'mail problem: web is down';
const ON_ROUTER = { matcher: { checks: ['monitors.Router'] } };

describe('a failed parent', () => {
  test('is notified once, and names its children before they fail', () => {
    const site = new Site(BEHIND_ROUTER);
    site.set('critical', 'Router');
    site.pass(MINUTE);
    const { message } = site.sent[0] ?? expect.unreachable();
    const plain = { write: (lines: unknown) => JSON.stringify(lines), fits: () => true };
    const texts = messageTexts(message, { templates: DEFAULT_TEXTS });
    expect(texts.long(plain)).toContain('Unreachable behind it: Shop, web.');
    expect(texts.short(plain)).toContain('unreachable behind it: Shop, web');
    site.set('critical', 'web', 'Shop');
    site.see(checkOf('web', 'linux.disks', 'critical'));
    site.pass(30 * MINUTE);
    expect(site.take()).toEqual([ROUTER_DOWN]);
    expect(site.titles).toEqual(['Router is down; 2 unreachable']);
    expect(site.why('web')).toBe('unreachable behind Router');
    expect(savedAlerts.safeParse(site.store.load()).error).toBeUndefined();
  });

  test('covers children that were detected minutes earlier', () => {
    const site = new Site(BEHIND_ROUTER);
    site.confirm('Router');
    site.pass(SECOND);
    site.set('critical', 'web', 'Shop');
    site.pass(4 * MINUTE);
    expect([...site.engine.awaitedParents(site.nowMs)]).toEqual([keyOf('Router')]);
    site.set('critical', 'Router');
    site.pass(30 * MINUTE);
    expect(site.take()).toEqual([ROUTER_DOWN]);
    expect(site.store.open.map(({ subjects }) => subjects.length)).toEqual([3]);
  });

  test('takes over a child that has an incident but was not notified yet', () => {
    const site = new Site(BEHIND_ROUTER);
    site.set('critical', 'web');
    site.confirm('Router');
    site.pass(10 * SECOND);
    expect(site.titles).toEqual(['web is down']);
    site.set('critical', 'Router');
    site.pass(30 * MINUTE);
    expect(site.take()).toEqual([ROUTER_DOWN]);
    expect(site.titles).toEqual(['Router is down; 1 unreachable']);
  });

  test('sends no false recovery for a child that was notified, and later its real one', () => {
    const site = new Site(BEHIND_ROUTER);
    site.set('critical', 'Shop');
    site.confirm('Router');
    site.pass(MINUTE);
    site.cut('web');
    site.set('unknown', 'Shop');
    site.pass(10 * MINUTE);
    expect(site.take()).toEqual(['mail problem: Shop is down', ROUTER_DOWN]);
    site.set('ok', 'Shop');
    site.pass(MINUTE);
    expect(site.take()).toEqual(['mail recovery: Shop is up again']);
  });

  test('covers a chain, also through a monitor that has only lost its results', () => {
    const site = new Site({ web: ['Switch'], Switch: ['Router'] });
    site.set('critical', 'web');
    site.pass(MINUTE);
    site.set('unknown', 'Switch');
    site.confirm('Switch');
    site.pass(MINUTE);
    site.set('critical', 'Router');
    site.pass(30 * MINUTE);
    expect(site.sent[0]?.message.incidents[0]?.unreachable?.names).toEqual(['Switch', 'web']);
    expect(site.take()).toEqual([ROUTER_DOWN]);
    expect(site.why('web')).toBe('unreachable behind Router');
  });

  test('keeps its acknowledgement when a child joins', () => {
    const site = new Site(BEHIND_ROUTER);
    site.cut('web');
    const ack = { by: 'ada', atMs: site.nowMs, comment: '', untilMs: null, isSticky: false };
    site.engine.acknowledge('1', ack, site.nowMs);
    site.set('unknown', 'Shop');
    site.set('critical', 'Shop');
    expect(site.store.open.map((one) => one.ack)).toEqual([ack]);
  });
});

describe('a child alerts by itself', () => {
  test('after the usual group wait once one parent has a newer result', () => {
    const site = new Site({ web: ['Router', 'Backup'] });
    site.set('critical', 'web');
    site.confirm('Backup');
    site.pass(30 * SECOND);
    expect(site.take()).toEqual([WEB_DOWN]);
  });

  test('after five minutes without any result of its parent', () => {
    const site = new Site(BEHIND_ROUTER);
    site.set('critical', 'web');
    site.pass(5 * MINUTE);
    expect(site.take()).toEqual([]);
    site.pass(30 * SECOND);
    expect(site.take()).toEqual([WEB_DOWN]);
  });

  test('unless all of its parents have failed', () => {
    const site = new Site({ web: ['Router', 'Backup'], db: ['Router', 'Backup'] });
    site.set('critical', 'Router', 'web');
    site.confirm('Backup');
    site.pass(MINUTE);
    expect(site.sent[0]?.message.incidents.map((one) => one.unreachable)).toEqual([
      undefined,
      undefined,
    ]);
    expect(site.take().join()).toContain('web is down');
    site.set('critical', 'db');
    site.pass(MINUTE);
    site.set('critical', 'Backup');
    site.pass(30 * MINUTE);
    expect(site.take()).toEqual(['mail problem: Backup is down']);
  });

  test.each([
    ['only warns', 'Router', { severity: 'warning' }],
    ['has no result', 'Router', { severity: 'unknown' }],
    ['is a host whose agent stopped', 'gw', { isAgentStopped: true }],
  ] as const)('if its parent %s', (_, parent, about) => {
    const site = new Site({ Shop: [parent] });
    site.see({ ...site.conditionOf(parent, 'critical'), ...about });
    site.set('critical', 'Shop');
    site.confirm(parent);
    site.pass(MINUTE);
    expect(site.take().join()).toContain('Shop is down');
  });

  test.each([
    ['warning', {}],
    ['critical', { hasResponded: true }],
  ] as const)('if it responded with a %s', (severity, about) => {
    const site = new Site(BEHIND_ROUTER);
    site.cut();
    site.take();
    site.see({ ...site.conditionOf('Shop', severity), ...about });
    site.pass(MINUTE);
    expect(site.take()).toEqual([expect.stringContaining('mail problem: Shop')]);
  });

  test.each([
    ['is silenced', { silences: [silenceOf(ON_ROUTER)] }],
    ['has no route', { routes: [routeOf({ matcher: { kinds: ['node'] } })] }],
  ])('if nobody is notified of its parent, which %s', (_, edit) => {
    const site = new Site(BEHIND_ROUTER, edit);
    site.set('critical', 'Router', 'web');
    site.pass(MINUTE);
    expect(site.take()).toEqual([WEB_DOWN]);
  });

  test('if its parent is hidden by the child, which is its relay', () => {
    const fleet = { nodes: 2, roles: [], relays: { lan: ['web'] } };
    const site = new Site({ web: ['gw'] }, { fleet });
    site.set('critical', 'gw', 'web');
    site.pass(MINUTE);
    expect(site.take()).toEqual([WEB_DOWN]);
  });

  test('if its parent keeps failing too briefly to be notified', () => {
    const site = new Site(BEHIND_ROUTER);
    site.set('critical', 'Router', 'web');
    for (let minute = 0; minute < 8; minute++) {
      site.pass(5 * SECOND);
      site.set('ok', 'Router');
      site.confirm('Router');
      site.pass(55 * SECOND);
      site.set('critical', 'Router');
    }
    expect(site.take()).toEqual([WEB_DOWN]);
  });

  test('if it fails an hour after its parent, since the path worked until then', () => {
    const site = new Site(BEHIND_ROUTER);
    site.cut();
    site.pass(HOUR);
    site.take();
    site.set('critical', 'web');
    site.pass(MINUTE);
    expect(site.take()).toEqual([WEB_DOWN]);
  });

  test('when its failed parent is paused or removed', () => {
    const site = new Site(BEHIND_ROUTER);
    site.cut('web');
    site.take();
    site.engine.forget([keyOf('Router')], site.nowMs);
    site.pass(MINUTE);
    expect(site.take().join()).toMatch(/web is down; Router is no longer monitored/);
  });

  test('if its parents form a cycle', () => {
    const site = new Site({ web: ['db'], db: ['web'] });
    site.set('critical', 'web', 'db');
    site.pass(MINUTE);
    expect(site.take()).toEqual(['mail problem: db and web are down']);
  });
});

describe('children stay quiet', () => {
  test('while their parent is in maintenance, which is notified if it overruns', () => {
    const site = new Site(BEHIND_ROUTER, {
      silences: [silenceOf({ ...ON_ROUTER, kind: 'maintenance' })],
    });
    site.cut('web', 'Shop');
    expect(site.take()).toEqual([]);
    site.pass(HOUR);
    expect(site.take()).toEqual([ROUTER_DOWN]);
  });

  test('if their parent is silenced after it was notified', () => {
    const site = new Site(BEHIND_ROUTER);
    site.cut('web');
    site.engine.configure({ ...site.settings, silences: [silenceOf(ON_ROUTER)] }, site.nowMs);
    site.pass(30 * MINUTE);
    expect(site.take()).toEqual([ROUTER_DOWN]);
  });
});

describe.each([false, true])('after the parent recovers (with restarts: %s)', (restarts) => {
  function recovered(parents: Record<string, string[]> = BEHIND_ROUTER): Site {
    const site = new Site(parents);
    site.cut(...Object.keys(parents));
    if (restarts) site.restart(site.settings);
    site.pass(MINUTE);
    const ack = { by: 'ada', atMs: site.nowMs, comment: '', untilMs: null, isSticky: true };
    site.engine.acknowledge('1', ack, site.nowMs);
    site.set('ok', 'Router');
    site.pass(40 * SECOND);
    if (restarts) site.restart(site.settings);
    site.pass(45 * SECOND);
    expect(site.take()).toEqual([ROUTER_DOWN, ROUTER_UP]);
    return site;
  }

  test('children that return within 90 s send nothing', () => {
    const site = recovered();
    expect(site.engine.returningChildren()).toEqual([keyOf('web'), keyOf('Shop')]);
    site.set('ok', 'web', 'Shop');
    site.pass(HOUR);
    expect(site.take()).toEqual([]);
    expect(site.store.open).toEqual([]);
  });

  test('a child that stays down gets its own incident, without the acknowledgement', () => {
    const site = recovered();
    site.set('ok', 'Shop');
    site.pass(MINUTE);
    expect(site.sent[0]?.message.incidents[0]?.id).toBe('2');
    expect(site.take()).toEqual([WEB_DOWN]);
    expect(site.titles).toEqual(['web is down']);
    site.set('ok', 'web');
    site.pass(MINUTE);
    expect(site.take()).toEqual(['mail recovery: web is up again']);
  });

  test('the next failed link of a chain alerts for the rest', () => {
    const site = recovered({ Switch: ['Router'], web: ['Switch'] });
    site.pass(30 * MINUTE);
    expect(site.take()).toEqual(['mail problem: Switch is down']);
    expect(site.titles).toEqual(['Switch is down; 1 unreachable']);
  });

  test('a new failure of a child does not reopen the incident', () => {
    const site = recovered();
    site.set('ok', 'web', 'Shop');
    site.pass(MINUTE);
    site.set('critical', 'web');
    expect(site.titles).toEqual([]);
    site.confirm('Router');
    site.pass(MINUTE);
    expect(site.take()).toEqual([WEB_DOWN]);
  });
});

test.each([
  { parent: 'Router', others: [] },
  { parent: 'Router', others: ['db'] },
  { parent: 'gateway', others: [] },
  { parent: 'gateway', others: ['db'] },
])('a child that had just recovered inherits no acknowledgement: %j', ({ parent, others }) => {
  const site = new Site({ web: [parent] });
  site.set('critical', 'web');
  site.pass(SECOND);
  site.confirm(parent);
  site.pass(MINUTE);
  site.set('ok', 'web');
  site.pass(2 * MINUTE);
  expect(site.take()).toEqual([WEB_DOWN, 'mail recovery: web is up again']);
  site.set('critical', parent, ...others);
  site.pass(5 * SECOND);
  site.set('critical', 'web');
  site.pass(2 * MINUTE);
  expect(site.titles.join()).toContain('1 unreachable');
  site.acknowledgeAll();
  site.pass(MINUTE);
  site.set('ok', parent, ...others);
  site.pass(MINUTE);
  site.take();
  site.pass(5 * MINUTE);
  expect(site.take().join()).toContain('web is down');
});

test('a child that stays down alerts after its state has passed through an agent', () => {
  const site = new Site(BEHIND_ROUTER);
  site.cut('web');
  const ack = { by: 'ada', atMs: site.nowMs, comment: '', untilMs: null, isSticky: true };
  site.engine.acknowledge('1', ack, site.nowMs);
  site.pass(MINUTE);
  const saved = savedAlerts.parse(site.store.load());
  site.engine = new AlertEngine({ settings: site.settings, saved });
  site.pass(MINUTE);
  site.set('ok', 'Router');
  site.pass(5 * MINUTE);
  expect(site.take()).toEqual([ROUTER_DOWN, ROUTER_UP, WEB_DOWN]);
});

test('any history ends with each failure notified or behind a failed parent, and no false recovery', async () => {
  const parents = { gw: ['Router'], web: ['gw'], Shop: ['web', 'Backup'], db: ['gw', 'Router'] };
  const names = ['Router', 'Backup', ...Object.keys(parents)];
  const step = fc.record({
    name: fc.constantFrom(...names),
    isDown: fc.boolean(),
    waitMs: fc.constantFrom(0, 5 * SECOND, 40 * SECOND, 2 * MINUTE, 7 * MINUTE),
    restarts: fc.boolean(),
    acknowledges: fc.boolean(),
  });
  const property = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
    const site = new Site(parents);
    const [down, notified] = [new Set<string>(), new Set<string>()];
    const pass = (waitMs: number) => {
      site.pass(waitMs);
      const incidents = site.sent.splice(0).flatMap(({ message }) => message.incidents);
      for (const { monitor, nodeName, to } of incidents.flatMap(({ changes }) => changes)) {
        const name = monitor?.name ?? nodeName;
        expect(to !== 'ok').toBe(down.has(name));
        notified[to === 'ok' ? 'delete' : 'add'](name);
      }
    };
    for (const { name, isDown, waitMs, restarts, acknowledges } of steps) {
      if (restarts) site.restart(site.settings);
      down[isDown ? 'add' : 'delete'](name);
      site.see(...names.map((one) => site.conditionOf(one, down.has(one) ? 'critical' : 'ok')));
      site.confirm(...names.filter((one) => !down.has(one)));
      pass(waitMs);
      // By then, everything that is not behind a parent has been notified.
      if (acknowledges && waitMs > 2 * MINUTE) site.acknowledgeAll();
    }
    pass(2 * HOUR);
    const isBehind = (name: string) =>
      parents[name as keyof typeof parents]?.every((one) => down.has(one));
    expect([...down].filter((name) => !notified.has(name) && !isBehind(name))).toEqual([]);
    expect([...notified].filter((name) => !down.has(name))).toEqual([]);
    down.clear();
    site.set('ok', ...names);
    pass(2 * HOUR);
    expect([...notified, ...site.store.open]).toEqual([]);
  });
  await fc.assert(property, { seed: TEST_SEED, numRuns: 300 });
});
