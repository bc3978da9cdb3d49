import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { SMTPServer } from 'smtp-server';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  checkRan,
  groupAdded,
  memberDied,
  rulesRan,
  ShippedHandlers,
} from '../../support/shipped-handlers';

let server: SMTPServer;
let mails: string[];
let handlers: ShippedHandlers;
beforeEach(async () => {
  mails = [];
  server = new SMTPServer({
    authOptional: true,
    disabledCommands: ['STARTTLS'],
    onRcptTo: ({ address }, _, done) =>
      done(address.startsWith('nobody') ? new Error('no such user') : undefined),
    async onData(stream, _, done) {
      const parts: Buffer[] = [];
      for await (const part of stream) parts.push(part as Buffer);
      mails.push(String(Buffer.concat(parts)));
      done();
    },
  });
  server.listen(0, '127.0.0.1');
  await once(server.server, 'listening');
  handlers = new ShippedHandlers('mail');
});
afterEach(async () => {
  handlers[Symbol.dispose]();
  await new Promise<void>((resolve) => server.close(resolve));
});

const smtp = () => `127.0.0.1:${(server.server.address() as AddressInfo).port}`;
const enabled = () => ({ enabled: true, contacts: ['ops@example.org'], smtp_server: smtp() });

test('contacts get a mail only when a check changes', async () => {
  await handlers.open({ ...enabled(), addr_from: 'bro@example.org' });
  handlers.tell(checkRan('ok', 'critical', '/ is at 97 %'));
  handlers.tell(checkRan('critical', 'critical', '/ is at 98 %'));
  handlers.tell(checkRan('pending', 'ok', 'all is well'));
  handlers.tell(groupAdded('web'));
  handlers.tell(checkRan('critical', 'ok', '/ is at 40 %'));
  expect(await handlers.done(2)).toMatchObject({ state: 'ok', handled: 2 });
  expect(mails).toHaveLength(2);
  expect(mails[0]).toContain('Subject: linux.disks is critical on web-1');
  expect(mails[0]).toContain('To: ops@example.org');
  expect(mails[0]).toMatch(/From: .*<bro@example\.org>/);
  expect(mails[0]).toContain('changed from ok to critical at 2026-01-01 00:00:00 UTC.');
  expect(mails[0]).toContain('/ is at 97 %');
  expect(mails[1]).toContain('Subject: linux.disks is ok on web-1');
});

test('only the configured severities and events are notified', async () => {
  await handlers.open({
    ...enabled(),
    severities: ['critical'],
    events: ['check', 'group', 'node'],
  });
  handlers.tell(checkRan('ok', 'warning', ''));
  handlers.tell(checkRan('warning', 'critical', ''));
  handlers.tell(groupAdded('web'));
  handlers.tell(memberDied('db-1'));
  await handlers.done(3);
  expect(mails.map((mail) => /^Subject: (.*)$/m.exec(mail)?.[1]?.trim())).toEqual([
    'linux.disks is critical on web-1',
    'web-1 joined group web',
    'db-1 died',
  ]);
});

test('notifies of each drifting rule and of the return to compliance', async () => {
  await handlers.open({ ...enabled(), events: ['compliance'] });
  handlers.tell(rulesRan('pending', 'compliant'));
  handlers.tell(rulesRan('compliant', 'drifted'));
  handlers.tell(rulesRan('drifted', 'drifted'));
  handlers.tell(rulesRan('drifted', 'compliant'));
  await handlers.done(2);
  expect(mails.map((mail) => /^Subject: (.*)$/m.exec(mail)?.[1]?.trim())).toEqual([
    'ssh.hardened is failing on web-1',
    'ssh.hardened is compliant on web-1',
  ]);
  expect(mails[0]).toContain('no root over SSH: failing (audit only)');
});

test('local templates are supported, and errors include their position', async () => {
  handlers.template('short.tpl', '{{ check.id|upper }}: {{ check.old_state }} > {{ check.state }}');
  handlers.template('broken.tpl', 'all\n{{ check.id | nothing }}');
  await handlers.open({ ...enabled(), check_subject_template: 'short.tpl' });
  handlers.tell(checkRan('ok', 'critical', ''));
  await handlers.done(1);
  expect(mails[0]).toContain('Subject: LINUX.DISKS: ok > critical');
  await handlers.open({ ...enabled(), check_text_template: 'broken.tpl' });
  handlers.tell(checkRan('ok', 'critical', ''));
  const { state, text } = await handlers.done(2);
  expect(state).toBe('error');
  expect(text).toMatch(/line 2.*nothing/s);
});

test('server rejections are reported, and nothing is sent while disabled', async () => {
  await handlers.open({ ...enabled(), contacts: ['nobody@example.org'] });
  handlers.tell(checkRan('ok', 'critical', ''));
  expect((await handlers.done(1)).text).toMatch(/no such user/);
  await handlers.open({ ...enabled(), enabled: false });
  handlers.tell(checkRan('ok', 'critical', ''));
  await handlers.open(enabled());
  handlers.tell(checkRan('ok', 'warning', ''));
  await handlers.done(2);
  expect(mails).toHaveLength(1);
});
