const OUTAGE_SHARE = 0.2
const INTERVAL_MS_MAX = 500

/** Spaces the connections of a client that keeps failing. The interval is a share of the outage so far. */
export class ReconnectBackoff {
  #attempts: {firstMs: number; lastMs: number} | undefined

  /** Registers a connection attempt, and returns how long it has to wait. */
  delayMs(nowMs: number): number {
    const {firstMs, lastMs} = this.#attempts ?? {firstMs: nowMs, lastMs: nowMs}
    const dueMs = Math.max(nowMs, lastMs + Math.min(INTERVAL_MS_MAX, OUTAGE_SHARE * (lastMs - firstMs)))
    this.#attempts = {firstMs, lastMs: dueMs}
    return dueMs - nowMs
  }

  reset(): void {
    this.#attempts = undefined
  }
}
