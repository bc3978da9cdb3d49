import { QueryObserver } from '@tanstack/react-query';
import { expect, test } from 'vitest';
import { createQueryClient } from '@/app/_lib/query-client';

/** Pages whose server now reports `critical`. */
function browser() {
  const client = createQueryClient();
  const requests: string[] = [];
  const optionsOf = (filter: string, initialData?: object, more = {}) => ({
    queryKey: ['nodes', filter],
    queryFn: async () => {
      requests.push(filter);
      return { state: 'critical' };
    },
    ...(initialData && { initialData }),
    ...more,
  });
  const open = (...options: Parameters<typeof optionsOf>) => {
    const observer = new QueryObserver(client, optionsOf(...options));
    const leave = observer.subscribe(() => {});
    const shown = async () => {
      await new Promise((resolve) => setTimeout(resolve));
      return observer.getCurrentResult().data;
    };
    return { observer, leave, shown };
  };
  return { client, requests, optionsOf, open };
}

test('a first visit uses the rendered data without a request', async () => {
  const { open, requests } = browser();
  expect(await open('all', { state: 'ok' }).shown()).toEqual({ state: 'ok' });
  expect(requests).toEqual([]);
});

test.each([
  ['the default times', {}],
  ['a short cache time', { staleTime: 10_000, gcTime: 10_000 }],
])('a second visit does not keep the data of the first, with %s', async (_, times) => {
  const { open } = browser();
  open('all', { state: 'ok' }, times).leave();
  expect(await open('all', { state: 'critical' }, times).shown()).toEqual({ state: 'critical' });
});

test('going back in history does not keep the data that was rendered then', async () => {
  const { open, client } = browser();
  const rendered = { state: 'ok' };
  open('all', rendered).leave();
  client.clear();
  expect(await open('all', rendered).shown()).toEqual({ state: 'critical' });
});

test.each([true, false])('returning to the first filter reloads (cached: %s)', async (isCached) => {
  const { open, optionsOf, client } = browser();
  const rendered = { state: 'ok' };
  const { observer, shown } = open('all', rendered);
  observer.setOptions(optionsOf('web'));
  if (!isCached) client.removeQueries({ queryKey: ['nodes', 'all'] });
  observer.setOptions(optionsOf('all', rendered));
  expect(await shown()).toEqual({ state: 'critical' });
});
