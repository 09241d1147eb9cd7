import {afterAll, beforeAll, expect} from 'vitest'
import {Home} from '../helpers/chronik.ts'

interface Status {
  health: string
  quorum: number
  nodes: Array<{id: number; observer?: true}>
}
export const home = new Home()
export const status = async (): Promise<Status> => JSON.parse((await home.run(['status', '--json'])).stdout)
export const observers = async (): Promise<number[]> => (await status()).nodes.flatMap(n => (n.observer ? n.id : []))
export const values = Array.from({length: 24}, (_, n) => `value ${n}`).sort()
export const consumed = async (): Promise<string[]> =>
  (await home.ok('consume', 't', '--from-beginning', '--max', '24')).stdout.trim().split('\n').sort()

beforeAll(async () => {
  await home.ok('cluster', 'up', '-n', '12', '--new-ports')
  await home.ok('topic', 'create', 't', '--partitions', '12')
  expect((await home.run(['produce', 't'], {input: `${values.join('\n')}\n`})).code).toBe(0)
}, 120_000)
afterAll(() => home.remove(), 60_000)
