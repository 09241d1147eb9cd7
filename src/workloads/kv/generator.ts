// All writers start at the same instants, so that they contend, and the store commits and applies them in batches.
import {type Context, newKeys, onlyValueOf, supports} from './bucket.ts'
import {Registers} from './registers.ts'

const ROUND_MS = 120
/** Without `readReplica`, the final read needs a call for each key and node. */
const RATE = {withReadReplica: 100, without: 25}
const INSERTERS_MAX = 128

export async function generate(context: Context): Promise<void> {
  let round: Promise<void> | undefined
  const nextRound = (): Promise<void> => {
    round ??= context.pause(ROUND_MS).then(() => {
      round = undefined
    })
    return round
  }
  await Promise.all([new Registers(context, nextRound).run(), insertKeys(context, nextRound)])
}

/** Writes each key once, so that no later write hides a loss. */
async function insertKeys(context: Context, nextRound: () => Promise<void>): Promise<void> {
  const {calls, prefix: bucket, process, signal} = context
  const nextKey = newKeys(context, 'w')
  const insert = async (number: number): Promise<void> => {
    for (; !signal.aborted; await nextRound()) {
      const key = nextKey()
      await process(`inserter-${number}`).call('put', {bucket, key, value: onlyValueOf(key)})
    }
  }
  const {rate = RATE.withReadReplica} = context
  const perSecond = supports(calls, 'readReplica') ? rate : Math.min(rate, RATE.without)
  const length = Math.min(INSERTERS_MAX, Math.ceil((perSecond * ROUND_MS) / 1_000))
  await Promise.all(Array.from({length}, (_, number) => insert(number)))
}
