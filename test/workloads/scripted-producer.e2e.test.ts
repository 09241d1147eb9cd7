import {expect, it} from 'vitest'
import {whyNoKip890} from '../../src/workloads/transactions/scripted-producer.ts'

it.each([
  [5, 2, undefined],
  [5, 1, expect.stringMatching(/transaction\.version\D+1\D+2/)],
  [5, undefined, expect.stringMatching(/transaction\.version\D+0\D+2/)],
  [4, 2, expect.stringContaining('EndTxn v5')],
])('KIP-890 with EndTxn v%s and transaction.version %s', async (endTxn, maxVersionLevel, why) => {
  const versions = new Map().set(0, [3, 12]).set(18, [0, 4]).set(26, [0, endTxn])
  const finalizedFeatures = maxVersionLevel ? [{name: 'transaction.version', maxVersionLevel}] : []
  const broker = {versions: async () => versions, ask: async () => ({finalizedFeatures})}
  expect(await whyNoKip890(broker as never, 0)).toEqual(why)
})
