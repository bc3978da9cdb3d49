import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { initialState } from '@/agent/cluster/raft/cluster-lifecycle';
import { RaftFile, readRaftFile } from '@/agent/cluster/raft/raft-file';
import { RaftLog } from '@/agent/cluster/raft/raft-log';
import { systemClock } from '@/common/node/system-clock';

test('the log survives a torn write, and other damage is refused', () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-raft-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'raft', 'default.log');
  const state = initialState(['a', 'b', 'c']);
  const log = new RaftLog(state, new RaftFile(path, { cluster: 'one', state }, systemClock));
  const noop = (term: number) => ({ term, command: { op: 'noop' } }) as const;
  log.append(2, [noop(2), noop(2), noop(2)]);
  log.install({ ...state.snapshot, index: 2, term: 2 });
  log.saveVote(3, 'b');
  log.append(4, [noop(3)]);
  appendFileSync(path, '0123 {"term":');
  expect(log.state.entries).toEqual([noop(2), noop(3)]);
  expect(readRaftFile(path)).toEqual({ cluster: 'one', state: log.state });
  writeFileSync(path, readFileSync(path, 'utf8').replace('"votedFor":"b"', '"votedFor":"c"'));
  expect(() => readRaftFile(path)).toThrow('default.log:2 is damaged');
});
