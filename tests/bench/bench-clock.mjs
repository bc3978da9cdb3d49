// Loaded with `--import`; see `clockFlag`. Moves or accelerates the clock of an unchanged program.
const options = new URL(import.meta.url).searchParams;
const shiftMs = Number(options.get('shiftMs') ?? 0);
const speed = Number(options.get('speed') ?? 1);
const speedFromMs = Number(options.get('speedFromMs') ?? 0);

const wallMs = Date.now;
const nowMs = performance.now.bind(performance);
const gainedMs = () => Math.max(0, nowMs() - speedFromMs) * (speed - 1);

if (speed === 1) Date.now = () => wallMs() + shiftMs;
else {
  const after = setTimeout;
  Date.now = () => wallMs() + shiftMs + Math.floor(gainedMs());
  performance.now = () => nowMs() + gainedMs();
  globalThis.setTimeout = (callback, delayMs = 0, ...values) => {
    const unscaledMs = Math.min(delayMs, Math.max(0, speedFromMs - nowMs()));
    return after(callback, unscaledMs + Math.ceil((delayMs - unscaledMs) / speed), ...values);
  };
}
