import {beforeEach, expect, it} from 'vitest'
import {Machine, UNAVAILABLE} from './machine.ts'

beforeEach(({skip}) => skip(UNAVAILABLE.preload !== undefined, UNAVAILABLE.preload))

it('a power loss is refused if the library has seen no change', async () => {
  const m = new Machine('preload')
  await m.run('', {alive: () => expect(m.refusal()).toBeDefined()})
  await m.run(`rw('f', os.O_CREAT)`, {alive: () => expect(m.refusal()).toBeUndefined()})
})
