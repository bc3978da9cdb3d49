'use client';
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import {
  type HeldSecret,
  heldSecretText,
  type RetirementPreview,
  retirementLines,
} from '@/common/fleet/retirement';
import { EffectList } from './move-effects';

export function useRetirementPreview(
  nodeId: string,
  isImmediate: boolean,
  enabled = true,
): UseQueryResult<RetirementPreview, { readonly message: string }> {
  const options = { enabled, retry: false, gcTime: 0, refetchOnWindowFocus: false };
  return useQuery(useTRPC().nodes.previewRetirement.queryOptions({ nodeId, isImmediate }, options));
}

interface RetirementEffectsProps {
  /** Undefined while it loads. */
  readonly preview: RetirementPreview | undefined;
  readonly error: string | undefined;
}

/** What a zone loses with a node, and the secrets that stay on its host. */
export function RetirementEffects({ preview, error }: RetirementEffectsProps): ReactElement {
  if (error !== undefined)
    return <p className="text-warning">Failed to check the effects: {error}</p>;
  if (preview === undefined) return <p className="text-ink-3">Checking the effects…</p>;
  return (
    <div className="flex flex-col gap-2 rounded-md border border-line p-3 text-ink">
      <EffectList label="Effects" lines={retirementLines(preview)} />
      <HeldSecrets secrets={preview.secrets} />
    </div>
  );
}

export function HeldSecrets({
  secrets,
}: {
  readonly secrets: readonly HeldSecret[];
}): ReactElement {
  if (secrets.length === 0)
    return <p className="text-ink-2">This node has received no stored secret.</p>;
  return (
    <div>
      <p>Rotate these secrets, which the host has received:</p>
      <ul aria-label="Secrets to rotate" className="list-disc pl-5">
        {secrets.map(heldSecretText).map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </div>
  );
}
