import { expect, test } from 'vitest';
import type { PackPreview } from '@/common/packs/pack-preview';
import { previewFindings } from '@/common/packs/preview-findings';

function answer(name: string, result: 'matched' | 'not-matched', output: string) {
  const groups = result === 'matched' ? ['web'] : [];
  const preview: PackPreview = {
    faults: [],
    detectors: [{ detector: 'shop.web', result, groups, formerGroups: [], reason: '' }],
    checks: [{ check: 'shop.load', before: 'absent', after: 'ok', output }],
    rules: [],
    unknown: [],
  };
  return { nodes: [{ nodeId: name, name }], preview };
}

test('nodes are grouped for each definition, whatever their measurements', () => {
  const answers = [
    answer('db-1', 'not-matched', '1'),
    answer('web-2', 'matched', '1'),
    answer('web-1', 'matched', '2'),
  ];
  expect(previewFindings({ answers })).toMatchObject([
    {
      subject: 'Detector shop.web',
      outcomes: [
        { summary: 'matches; assigns web', nodes: ['web-1', 'web-2'] },
        { summary: 'does not match', nodes: ['db-1'] },
      ],
    },
    {
      subject: 'Check shop.load',
      outcomes: [{ summary: 'ok (new)', detail: '1 (on db-1)', nodes: ['db-1', 'web-1', 'web-2'] }],
    },
  ]);
});
