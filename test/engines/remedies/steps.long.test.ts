import {mkdirSync, readdirSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {cutOut, sh} from '../../../src/engines/remedies/commands.ts'
import {contentsOf} from './files.ts'
import {expectRepeatable} from './repetition.ts'
import {dir, file, scriptWith, stubs, work} from './steps.setup.ts'

describe('a script', () => {
  it('can be repeated after a failure of any command, also of those that all scripts share', () => {
    const script = scriptWith({stopped: cutOut(file, [{at: 4, bytes: 2}], dir), started: [sh`touch ${`${dir}/new`}`]})
    const reset = (): void => {
      for (const name of readdirSync(work).filter(one => one !== 'stubs')) rmSync(join(work, name), {recursive: true})
      mkdirSync(dir)
      writeFileSync(file, '0123456789')
    }
    const outcome = () => [readdirSync(work), contentsOf(dir), contentsOf(`${dir}.copy`)]
    expect(expectRepeatable({stubs, scripts: [script], reset, outcome})).toBeGreaterThan(20)
  })
})
