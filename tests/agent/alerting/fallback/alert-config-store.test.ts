import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AlertConfigStore } from '@/agent/alerting/fallback/alert-config-store';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { QuietLog } from '../../../support/quiet-log';

test("known parts of a newer server's configuration apply, also after a restart", () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-book-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const log = new QuietLog();
  const book = new AlertConfigStore(directory, log);
  const steps = [{ afterMs: 0, channelIds: ['ops'] }];
  const routeFor = (group: string) => ({ name: group, matcher: { group, tags: ['eu'] }, steps });
  const rest = { sourceName: 'ops', silences: [], channels: [], told: NOTHING_SAVED };
  book.take({ ...rest, routes: [routeFor('db')] });
  book.take({ ...rest, routes: [routeFor('web')] });

  const routes = [{ name: 'web', goesOn: true, matcher: { group: 'web' } }];
  expect(book.config).toMatchObject({ routes });
  expect(new AlertConfigStore(directory, log).config).toMatchObject({ routes });
  expect(log.lines).toEqual([
    expect.objectContaining({ level: 'warn', fields: { places: 'routes.0.matcher.tags' } }),
  ]);
});
