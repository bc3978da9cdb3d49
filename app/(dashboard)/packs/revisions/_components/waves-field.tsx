import { TextField } from '@/app/_components/ui/text-field';

export const DEFAULT_WAVES = '1, 10%, all';

interface WavesFieldProps {
  readonly waves: string;
  readonly onChange: (waves: string) => void;
}

/** Rollout wave settings. */
export function WavesField({ waves, onChange }: WavesFieldProps) {
  return (
    <TextField
      label="Waves"
      name="waves"
      autoComplete="off"
      spellCheck={false}
      value={waves}
      hint="Rollout order as node counts, percentages, groups or zone:lyon. Each wave must stay healthy for five minutes. Leave empty to deploy to all nodes at once, which is the default for monitoring changes."
      onChange={({ target }) => onChange(target.value)}
    />
  );
}

/** Undefined deploys to all nodes at once. The server validates the waves. */
export function rolloutOf(waves: string): { readonly waves: string[] } | undefined {
  if (waves.trim() === '') return undefined;
  return { waves: waves.split(',').map((wave) => wave.trim()) };
}
