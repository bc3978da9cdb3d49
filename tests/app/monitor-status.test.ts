import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { MonitorState } from '@/app/(dashboard)/monitors/_components/monitor-status';
import { nextStatus } from '@/common/monitoring/monitor-lifecycle';
import { plainResult } from '@/common/monitoring/monitor-state';
import type { MonitorResult, MonitorRow } from '@/common/monitoring/monitor-view';

const POLICY = { attempts: 2, intervalMs: 60_000, isPaused: false, awaitsNodes: true };

function labelAfter(first: MonitorResult['state'], second: MonitorResult['state']): string {
  const before = nextStatus(undefined, plainResult(first, ''), { ...POLICY, attempts: 1 }, 0);
  const monitor: MonitorRow = {
    name: 'shop',
    title: 'Shop',
    definition: null,
    status: nextStatus(before, plainResult(second, ''), POLICY, 5_000),
    spans: [],
    availability: [],
    heartbeatUrl: null,
  };
  return renderToStaticMarkup(createElement(MonitorState, { monitor })).replace(/<[^>]*>/g, '');
}

test('an unconfirmed failure is shown as a retry', () => {
  expect(labelAfter('ok', 'critical')).toBe('Retrying');
  expect(labelAfter('ok', 'unknown')).toBe('Retrying');
});

test('a monitor that is down stays down while no node can probe it', () => {
  expect(labelAfter('critical', 'unknown')).toBe('Down');
});
