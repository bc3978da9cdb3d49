/** The cause in a line of the error log, or empty. The rest may quote a secret of the configuration. */
export function nginxErrorReason(line: string): string {
  const place = / in (\/\S+:\d+)$/.exec(line)?.[1];
  if (place !== undefined) return `an error in ${place}`;
  return (
    /: (bind\(\) to \S+ failed.*|open\(\) .*|cannot load certificate.*?"\/[^"]+")/.exec(
      line,
    )?.[1] ?? ''
  );
}
