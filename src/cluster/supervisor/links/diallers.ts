import {setTimeout as pause} from 'node:timers/promises'
import {messageOf} from '../../../base/errors.ts'
import type {Connection} from '../processes/port-owner.ts'
import type {Dialler} from './shared-proxy.ts'

/** After a lookup, the relays run for as long as it took, up to this limit. */
const REST_MS_MAX = 50

type Look = (connections: readonly Connection[]) => Promise<Dialler[]>

/**
 * Identifies the connecting process for a cluster's shared proxies. One lookup serves all waiting connections, because
 * reading the socket table takes about 25 ms. With one lookup each, brokers that connect at the same
 * time would time out and reconnect forever.
 */
export class Diallers {
  readonly #look: Look
  readonly #waiting: Array<{connection: Connection; report(who: Dialler | undefined): void}> = []
  #isLooking = false

  constructor(look: Look) {
    this.#look = look
  }

  /** Undefined: the lookup failed. To guess "a client" would let a node through a network partition. */
  of(connection: Connection): Promise<Dialler | undefined> {
    return new Promise(report => {
      this.#waiting.push({connection, report})
      if (!this.#isLooking) void this.#resolveAll()
    })
  }

  async #resolveAll(): Promise<void> {
    this.#isLooking = true
    while (this.#waiting.length > 0) {
      const asked = this.#waiting.splice(0)
      const begunMs = performance.now()
      const found = await this.#look(asked.map(a => a.connection)).catch((error: unknown) => {
        process.stderr.write(`Cannot identify the source of a connection, so it is reset: ${messageOf(error)}\n`)
        return []
      })
      for (const [at, {report}] of asked.entries()) report(found[at])
      await pause(Math.min(performance.now() - begunMs, REST_MS_MAX))
    }
    this.#isLooking = false
  }
}
