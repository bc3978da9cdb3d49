'use client';
import { useEffect } from 'react';
import type { ApiCall } from './call-text';
import { createStore, useStore } from './store';

export interface CopyCall extends ApiCall {
  /** Describes the result: `The nodes of this list`. */
  readonly title: string;
  /** Equivalent command on the node: `opsbro collectors state`. */
  readonly onNode?: string | undefined;
}

const NONE: readonly CopyCall[] = [];
const calls = createStore(NONE);

/** Registers a call with “Copy as” while the component is mounted. */
export function useCopyCall(call: CopyCall): void {
  const written = JSON.stringify(call);
  useEffect(() => {
    const offered = JSON.parse(written) as CopyCall;
    calls.set([...calls.get(), offered]);
    return () => calls.set(calls.get().filter((other) => other !== offered));
  }, [written]);
}

/** The page's registered API calls. */
export function useCopyCalls(): readonly CopyCall[] {
  return useStore(calls, NONE);
}
