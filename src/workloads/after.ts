import timers from 'node:timers/promises'

/** Resolves after `ms`, or as soon as `signal` is aborted. */
export function after(ms: number, signal?: AbortSignal): Promise<void> {
  return timers.setTimeout(Math.max(0, ms), undefined, {signal}).catch(() => undefined)
}
