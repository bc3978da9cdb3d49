/** The suggested fix for a missing secret parameter. */
export function setSecretFix(pack: string, parameter: string): string {
  return `Set it with: opsbro packs parameters set ${pack} ${parameter} -, and the value on standard input. With a server, use Packs → ${pack} → Set parameters.`;
}

export function setParameterFix(pack: string, parameter: string, value: string): string {
  return `Set it with: opsbro packs parameters set ${pack} ${parameter} ${value}.`;
}
