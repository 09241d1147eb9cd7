/** A `step` for a faked context, which runs only the step with this number, from 1. */
export function onlyStep(number: number) {
  let steps = 0
  return async (_name: unknown, body: () => Promise<unknown>) => {
    if (++steps === number) await body()
  }
}
