import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

let home: Home
beforeAll(() => {
  home = new Home()
})
afterAll(() => home.remove(), 60_000)

const hasPython = spawnSync('python3', ['--version']).status === 0
beforeEach(({skip}) => skip(!hasPython, 'python3 is not installed'))

export function verify(mode: string, words: string) {
  return home.run(['verify', ...words.split(' '), '--engine', join(projectRoot, `test/servers/toy/${mode}.ts`)])
}
