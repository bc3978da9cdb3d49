import { expect, test } from 'vitest';
import { formatChannelUrl, parseChannelUrl } from '@/common/alerting/channels/channel-settings';

test.each([
  ['https://discord.com/api/webhooks/1/abc?thread_id=7', { thread: '7' }],
  [`pagerduty://${'a'.repeat(32)}@key?region=eu`, { host: 'events.eu.pagerduty.com' }],
  ['ntfy://tk_abc@ntfy.example.org/ops', { password: 'tk_abc' }],
  ['tgram://1:abc/-100?topic=9', { chat: '-100', topic: '9' }],
])('%s keeps all of its parts', (url, values) => {
  const settings = parseChannelUrl(url);
  expect(settings.values).toMatchObject(values);
  expect(parseChannelUrl(formatChannelUrl(settings))).toEqual(settings);
});

test('a Teams URL with pa=yes uses the path of Power Platform', () => {
  expect(JSON.stringify(parseChannelUrl('workflows://example.org/a/b?pa=yes'))).toContain(
    'https://example.org/powerautomate/automations/direct/workflows/a/',
  );
});
