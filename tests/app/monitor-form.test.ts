import { expect, test } from 'vitest';
import { definitionOf, monitorForm } from '@/app/(dashboard)/monitors/_components/monitor-form';
import { monitorDefinition } from '@/common/monitoring/monitor';

test('a new heartbeat reads only signals', () => {
  expect(monitorDefinition.parse(definitionOf(monitorForm('heartbeat')))).toMatchObject({
    read_output: 'signals',
  });
});

test.each([{}, { read_output: 'signals', failure_pattern: 'ERROR ' }])(
  'an edit keeps the reading of a heartbeat with %j',
  (keys) => {
    const saved = monitorDefinition.parse({ type: 'heartbeat', period: '1d', ...keys });
    expect(monitorDefinition.parse(definitionOf(monitorForm('heartbeat', saved)))).toEqual({
      read_output: 'guess',
      ...saved,
    });
  },
);
