// Never runs: client-types.test.ts compiles it against the built client.
import { createClient, type NodeDetail, type NodeRow } from 'opsbro/client';

/** Unlike an assignment, this also rejects `any`. */
type IsSame<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

const { nodes, audit } = createClient({ url: 'http://localhost:7788', token: '' });

const edit = { nodeId: 'a', displayName: 'web-1', groups: [], collectorIntervalsMs: {} };
const edited = await nodes.edit.mutate(edit);
true satisfies IsSame<[typeof edited, typeof edited.name], [NodeDetail, string]>;

const stream = nodes.watch.subscribe({});
type Update = typeof stream extends AsyncIterable<infer Value> ? Value : never;
true satisfies IsSame<[Update['id'], Update['data']], [string, NodeRow]>;

// @ts-expect-error a node ID is a string
await nodes.find.query({ nodeId: 1 });
// @ts-expect-error the input is required
await nodes.find.query();
// @ts-expect-error there is no such sort key
await nodes.list.query({ sort: 'colour' });
// @ts-expect-error a query is not a mutation
await nodes.list.mutate({});
// @ts-expect-error there is no such procedure
await nodes.explode.mutate({});
// @ts-expect-error a query is not a subscription
audit.verify.subscribe();
