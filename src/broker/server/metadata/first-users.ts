import type {FirstUser} from '../../../base/contracts/security.ts'
import {pause} from '../../../base/io/pause.ts'
import type {Io} from '../../../base/io/ports.ts'
import {credentialOf, SCRAM_MECHANISMS} from '../../../protocol/kafka/scram.ts'
import type {MetadataMachine} from './machine.ts'

const WITHIN_MS = 30_000
const RETRY_MS = 50
const SALT_WORDS = 4

/**
 * Creates the initial users of a new cluster. Every node tries, and the first commit wins, so a user that is removed
 * later does not come back.
 */
export async function createInitialUsers(
  {clock, random}: Pick<Io, 'clock' | 'random'>,
  machine: MetadataMachine,
  users: readonly FirstUser[],
  caughtUp: () => Promise<boolean>,
  stopped: () => boolean,
): Promise<void> {
  const salt = (): Uint8Array => new Uint8Array(Uint32Array.from({length: SALT_WORDS}, () => random.u32()).buffer)
  while (!stopped()) {
    // After a restart it knows of them only once it has applied what was committed.
    const knows = await caughtUp()
    if (machine.image.hasUsers) return
    if (!knows) {
      await pause(clock, RETRY_MS)
      continue
    }
    const changes = users.flatMap(({username: user, password}) =>
      SCRAM_MECHANISMS.map(mechanism => ({user, mechanism, credential: credentialOf(mechanism, password, salt())})),
    )
    await machine.propose({do: 'change-credentials', changes, first: true}, WITHIN_MS)
  }
}
