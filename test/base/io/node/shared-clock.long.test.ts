// Unmodified programs of other languages on the clock. In real time, each would need nine minutes.
import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {hasClock} from '../../../helpers/clock.ts'
import {sampled} from '../../../helpers/sized.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {fixture, onClock} from './shared-clock.setup.ts'

const SECONDS = 180

const PROGRAMS: Array<[string, (program: string) => string[], (program: string) => string[]]> = [
  ['go', program => ['build', '-o', program, fixture('waits.go')], program => [program]],
  ['go', () => ['version'], () => ['go', 'run', fixture('waits.go')]],
  ['rustc', program => ['-o', program, fixture('waits.rs')], program => [program]],
  ['javac', program => ['-d', program, fixture('Waits.java')], program => ['java', '-cp', program, 'Waits']],
]

it.for(sampled(PROGRAMS))(
  'skips the waits of a program from %s (%#)',
  {timeout: 240_000},
  async ([compiler, build, command], {skip}) => {
    skip(!hasClock || !onPath(compiler), `needs ${compiler} on Linux x64`)
    const program = join(tempDir(), 'waits')
    await execa(compiler, build(program))
    const lines = await onClock([...command(program), `${SECONDS}`])
    expect(lines.map(ms => Math.floor(Number(ms) / 10_000) * 10)).toEqual([SECONDS, SECONDS, SECONDS])
  },
)
