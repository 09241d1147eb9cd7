import {afterAll, afterEach, beforeAll} from 'vitest'
import {Home} from '../helpers/chronik.ts'

export const home = new Home()

beforeAll(async () => {
  await home.ok('cluster', 'up', '--new-ports')
  await home.ok('topic', 'create', 'orders')
  await home.run(['produce', 'orders'], {input: 'a\nb\nc\n'})
}, 60_000)

afterEach(async () => {
  home.killCommands()
  await home.run(['heal'])
  await home.run(['start'])
}, 60_000)

afterAll(() => home.remove(), 60_000)
