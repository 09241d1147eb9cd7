import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeAll, expect, it} from 'vitest'
import type {LoneRecovery} from '../../../src/base/contracts/lone-node.ts'
import {loneRunner} from '../../../src/engines/kafka/lone/runner.ts'
import {requireKafka} from '../../helpers/installed-kafka.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {volumeNode} from '../../helpers/volume-node.ts'

beforeAll(requireKafka)

it('lone nodes share a JVM, and each shows the damage of its own disk', async () => {
  const recover = async (name: string, damage: Record<string, Uint8Array> = {}): Promise<LoneRecovery> => {
    const node = await volumeNode(join(tempDir(), name))
    for (const [file, bytes] of Object.entries(damage)) writeFileSync(join(node.dir, file), bytes)
    const runner = await loneRunner(node)
    if (!runner) throw new Error('no runner')
    return runner.recover(node, {signal: AbortSignal.timeout(300_000)}).finally(() => runner.close())
  }
  const recoveries = await Promise.all([
    recover('intact'),
    recover('time-index', {'orders-0/00000000000000000000.timeindex': new Uint8Array(12)}),
    recover('checkpoint', {'orders-0/leader-epoch-checkpoint': new Uint8Array(12)}),
  ])
  const orders = recoveries.map(one =>
    one.result === 'recovered' ? one.logs.find(log => log.name.startsWith('orders/0 '))?.records?.length : one.result,
  )
  expect(orders).toEqual([30, 20, 'exit'])
})
