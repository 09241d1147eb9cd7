import {pause} from '../../../base/io/pause.ts'
import type {Clock} from '../../../base/io/ports.ts'
import type {Broker} from './image.ts'
import type {MetadataMachine} from './machine.ts'

/** How soon a node that may not register tries again. */
const RETRY_MS = 1_000
const WITHIN_MS = 30_000

/** Registers this broker and its addresses in the metadata. Repeats that until it succeeds or `stopped` is true. */
export async function register(
  clock: Clock,
  machine: MetadataMachine,
  broker: Broker,
  stopped: () => boolean,
): Promise<void> {
  while (!stopped()) {
    const known = machine.image.brokers.get(broker.node)
    if (known?.host === broker.host && known.port === broker.port) return
    const applied = await machine.propose({do: 'register-broker', ...broker}, WITHIN_MS)
    if (applied?.done === false) await pause(clock, RETRY_MS)
  }
}
