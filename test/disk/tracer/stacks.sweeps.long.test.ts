import {execFileSync} from 'node:child_process'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {UNAVAILABLE} from '../power-loss/undo/machine.ts'
import {built, functionsIn, lacks, PROGRAMS, trace} from './stacks.setup.ts'

it.skipIf(UNAVAILABLE.ptrace || lacks('go', 'gcc', 'nm'))('unwinds Go with cgo, as a stripped PIE', async () => {
  const [symbols, program] = [join(built, 'go-symbols'), join(built, 'go')]
  execFileSync('go', ['build', '-buildmode=pie', '-o', symbols, join(PROGRAMS, 'calls.go')])
  execFileSync('strip', ['-o', program, symbols])
  const stacks = await trace('ptrace', [program])
  const functions = (name: string) => functionsIn(stacks.get(name), program, symbols)
  expect(functions('go')).toEqual(expect.arrayContaining(['syscall.Mkdirat', 'main.inner', 'main.main']))
  expect(functions('cgo')).toEqual(expect.arrayContaining(['in_c', 'main.inner', 'main.main']))
})
