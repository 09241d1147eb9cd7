import {join} from 'node:path'
import {afterAll, beforeAll, expect} from 'vitest'
import {Home} from '../helpers/chronik.ts'

interface Status {
  health: string
  leader: number
  nodes: Array<{id: number; state: string; detail?: string}>
}
export const home = new Home()
export const folder = (): string => join(home.clusters, 'default')
export const status = async (): Promise<Status> => JSON.parse((await home.ok('cluster', 'status', '--json')).stdout)
export const produced: string[] = []
export const produce = async (value: string): Promise<void> => {
  expect((await home.run(['produce', 'orders', '--acks', 'all'], {input: `${value}\n`})).code).toBe(0)
  produced.push(value)
}
export const consumed = async (): Promise<string[]> => {
  const {stdout} = await home.ok('consume', 'orders', '--from-beginning', '--max', String(produced.length))
  return stdout.trim().split('\n').sort()
}

beforeAll(async () => {
  await home.ok('cluster', 'up', '--new-ports')
  await home.ok('topic', 'create', 'orders', '--partitions', '2')
  await produce('one')
}, 60_000)
afterAll(() => home.remove(), 60_000)
