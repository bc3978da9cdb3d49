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
      label="Gradual rollout"
      placeholder="Off: deploy to all nodes at once"
      name="waves"
      autoComplete="off"
      spellCheck={false}
      value={waves}
      hint="The order of deployment, such as 1, 10%, all. Each wave is a count, a percentage, a group or zone:NAME, and must stay healthy for five minutes."
      onChange={({ target }) => onChange(target.value)}
    />
  );
}

/** Undefined deploys to all nodes at once. The server validates the waves. */
export function rolloutOf(
  waves: string,
): { readonly waves: string[]; readonly pauseOnNewFailure: true } | undefined {
  if (waves.trim() === '') return undefined;
  return { waves: waves.split(',').map((wave) => wave.trim()), pauseOnNewFailure: true };
}
