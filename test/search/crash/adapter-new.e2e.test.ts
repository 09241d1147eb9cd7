import {readdirSync} from 'node:fs'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {EXIT} from '../../../src/base/errors.ts'
import {Home} from '../../helpers/chronik.ts'

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

it('adapter new prints the commands that build and test the starter', async () => {
  const {stdout} = await home.ok('adapter', 'new', '.', '--language', 'go')
  expect(stdout.match(/(?<=^ {2}).*/gm)).toEqual(['go build -C . -o adapter', 'chronik crash --adapter ./adapter'])
})

it.for([[[]], [['a', 'b', '--language', 'c']]])('adapter new %j is refused', async ([args]) => {
  const before = readdirSync(home.dir)
  expect((await home.run(['adapter', 'new', ...args])).code).toBe(EXIT.usage)
  expect(readdirSync(home.dir)).toEqual(before)
})
