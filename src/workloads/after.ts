/** Resolves after `ms`, or as soon as `signal` is aborted. */
export function after(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise<void>(resolve => {
    const end = (): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', end)
      void resolve()
    }
    const timer = setTimeout(end, Math.max(0, ms))
    signal?.addEventListener('abort', end, {once: true})
    if (signal?.aborted) end()
  })
}
