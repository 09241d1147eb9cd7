import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

export let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/raft'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

export const json = async (...args: string[]) => JSON.parse((await home.ok(...args, '--json')).stdout)

export function edit(from: string, to: string): void {
  const file = join(home.dir, 'full.ts')
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to))
}
