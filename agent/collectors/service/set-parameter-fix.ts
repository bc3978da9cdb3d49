/** The suggested fix for a missing secret parameter. */
export function setSecretFix(pack: string, parameter: string): string {
  return `Set it in Packs → ${pack} → Set parameters, or pipe it to "opsbro packs parameters set ${pack} ${parameter} -" on the host.`;
}

export function setParameterFix(pack: string, parameter: string, value: string): string {
  return `Set it with: opsbro packs parameters set ${pack} ${parameter} ${value}.`;
}
