import {mkdirSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll} from 'vitest'
import {Home} from '../helpers/chronik.ts'

export let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(async () => {
  await home.remove()
})

export const folder = (name: string): string => {
  const dir = join(home.dir, name)
  mkdirSync(dir, {recursive: true})
  return dir
}
