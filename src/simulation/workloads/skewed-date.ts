/**
 * Simulated nodes apply an entry within the same real millisecond, while real nodes may replay it days later. So each
 * simulated state machine sees a date of its own, which exposes a result that depends on the clock.
 */

const RealDate = globalThis.Date;
const FIRST_UNIX_MS = RealDate.UTC(2030, 0, 1);
/** Changes every part of a date, from its year to its milliseconds. */
const STEP_MS = 34_567_890_123;

/** Returns a function that runs `work` while `Date` shows the time of the state machine with this number. */
export function createSkewedDate(machineNumber: number): <Result>(work: () => Result) => Result {
  let unixMs = FIRST_UNIX_MS + machineNumber * STEP_MS;
  const now = (): number => (unixMs += 1);
  const skewed = new Proxy(RealDate, {
    get: (target, name): unknown => (name === 'now' ? now : Reflect.get(target, name)),
    construct: (target, given, made) => Reflect.construct(target, given.length === 0 ? [now()] : given, made) as Date,
  });
  return (work) => {
    const { Date: before } = globalThis;
    globalThis.Date = skewed;
    try {
      return work();
    } finally {
      globalThis.Date = before;
    }
  };
}
