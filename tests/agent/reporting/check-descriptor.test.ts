import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { checkDescriptorOf } from '@/agent/reporting/check-descriptor';
import { CheckDefinitions } from '@/app/(dashboard)/checks/[check]/_components/check-definitions';
import { checkDescriptor } from '@/common/monitoring/check-status';
import type { CheckDetail } from '@/common/monitoring/check-view';
import { checkFile, language } from '../monitoring/checks/check-file';

const file = checkFile('memory', 'summary: Memory\ncritical_if: "1 > 2"');
const core = { level: 'core' as const, path: '/packs/linux/checks/memory.yaml' };

test('a check reports, and its page shows, the lower-level files that it overrides', () => {
  const check = compileCheck({ ...file, level: 'local', hides: [core] }, language);
  const card = checkDescriptor.parse(checkDescriptorOf(check));
  expect(card.hides).toEqual([core]);
  const detail = { definitions: [{ card, nodes: 1 }], nodesLookedAt: 1 } as unknown as CheckDetail;
  const page = renderToStaticMarkup(createElement(CheckDefinitions, { detail }));
  expect(page.replace(/<[^>]+>/g, '')).toContain(`overrides level core ${core.path}`);
});

test('a report without override information is still accepted', () => {
  const { hides: _, ...earlier } = checkDescriptorOf(compileCheck(file, language));
  expect(checkDescriptor.parse(earlier).hides).toEqual([]);
});
