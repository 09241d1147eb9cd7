import {expect, it} from 'vitest'
import {whyNoKip890} from '../../src/workloads/transactions/scripted-producer.ts'

it.each([
  [5, 2, undefined],
  [5, 1, "the broker's transaction.version is 1, not 2"],
  [5, undefined, "the broker's transaction.version is 0, not 2"],
  [4, 2, 'the broker does not support EndTxn v5'],
])('KIP-890 with EndTxn v%s and transaction.version %s: %s', async (endTxn, maxVersionLevel, why) => {
  const versions = new Map().set(0, [3, 12]).set(18, [0, 4]).set(26, [0, endTxn])
  const finalizedFeatures = maxVersionLevel ? [{name: 'transaction.version', maxVersionLevel}] : []
  const broker = {versions: async () => versions, ask: async () => ({finalizedFeatures})}
  expect(await whyNoKip890(broker as never, 0)).toBe(why)
})
