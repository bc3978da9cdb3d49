/** The suggested fix for a missing secret parameter. */
export function setSecretFix(pack: string, parameter: string): string {
  return `Set it in Packs → ${pack} → Set parameters, or pipe it to "opsbro packs parameters set ${pack} ${parameter} -" on the host.`;
}

/** The command that sets a parameter. It ends a fix, so that no punctuation is copied with it. */
export function setParameterCommand(pack: string, parameter: string, value: string): string {
  return `opsbro packs parameters set ${pack} ${parameter} ${value}`;
}
