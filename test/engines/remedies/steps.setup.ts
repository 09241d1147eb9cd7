import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeEach} from 'vitest'
import type {Commands} from '../../../src/engines/remedies/commands.ts'
import {type Remedy, stepsOf} from '../../../src/engines/remedies/steps.ts'
import {Home} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {withoutSearch} from './no-users.ts'
import {Stubs} from './shell.ts'

export interface Damage {
  kind: string
  file: string
  log?: string
}

const home = new Home()
afterAll(() => home.remove())

export let work: string
export let dir: string
export let file: string
export let stubs: Stubs
beforeEach(() => {
  work = tempDir(home.dir)
  dir = join(work, `it's "the" $data! *`)
  file = join(dir, 'log')
  mkdirSync(dir)
  writeFileSync(file, '0123456789')
  stubs = new Stubs(work)
  stubs.add('tool')
})

export function remedy(id: string, kinds: string, replaces?: 'node' | 'log'): Remedy<Damage, {dir: string}> {
  return {id, replaces, applies: ({kind}) => kinds.includes(kind), text: id, commands: () => ({}), losses: []}
}

export function stepWith(commands: Commands | undefined, damaged = file) {
  return stepsOf([{...remedy('only', 's'), commands: () => commands}], [{kind: 's', file: damaged}], {dir})[0]
}

export function scriptWith(commands: Commands): string {
  return withoutSearch(`${stepWith(commands).commands?.join('\n')}\n`)
}
