// Compares the verdict on small programs with one from every error, crash and second crash, which uses no planner.
import {expect, it} from 'vitest'
import {searchOn} from '../fake-program.ts'
import {CORRECT, type Design, GeneratedProgram} from '../generated-programs.ts'
import {neededFaults, verdictOn} from './verdict-bound.setup.ts'

it.each<Partial<Design>>([
  {},
  {store: 'replaced file'},
  {store: 'replaced file', attempts: 3, reads: 'with calls'},
  {onError: 'save again'},
  {store: 'replaced file', onError: 'clean up and go on'},
  {recovery: 'rewrite if damaged'},
])('passes the correct program %o with every crash', async changes => {
  expect(await verdictOn({...CORRECT, ...changes})).toBe('every state')
})

it.each<[Partial<Design>, string]>([
  [{store: 'replaced file', ignores: 'directory fsync'}, 'fsync-error-ignored'],
  [{ignores: 'fsync'}, 'fsync-error-ignored'],
  [{onError: 'save again', handlerSave: 'fsync after rename'}, 'renamed-before-fsync'],
  [{onError: 'save again', handlerSave: 'in place'}, 'rewritten-in-place'],
  [{recovery: 'rewrite if damaged and long', recoverySave: 'in place'}, 'rewritten-in-place'],
])('names the mistake of %o', async (changes, cause) => {
  const search = await searchOn([new GeneratedProgram({...CORRECT, ...changes})], {}, () => 0)
  expect(search.findings.all.map(({culprit}) => culprit?.pattern)).toContain(cause)
})

it.each<[Partial<Design>, string]>([
  [{store: 'replaced file', ignores: 'read'}, 'read error'],
  [{store: 'replaced file', ignores: 'read', attempts: 3}, 'lasting error'],
  [{store: 'replaced file', ignores: 'rename', attempts: 3}, 'lasting error'],
  [{ignores: 'read in recovery'}, 'read error in a recovery'],
  [{ignores: 'read in recovery', attempts: 3}, 'read error in a recovery'],
])('fails %o, which needs a %s', async (changes, needed) => {
  const design: Design = {...CORRECT, reads: 'with calls', ...changes}
  expect([await neededFaults(new GeneratedProgram(design)), await verdictOn(design)]).toEqual([needed, 'fail'])
})
