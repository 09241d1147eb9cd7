// Compares the verdict on small programs with one from every error, crash and second crash, which uses no planner.
import {expect, it} from 'vitest'
import {searchOn} from '../fake-program.ts'
import {CORRECT, type Design, GeneratedProgram} from '../generated-programs.ts'
import {compare, verdictOn} from './verdict-bound.setup.ts'

it('fails every program that some error, crash or second crash makes fail', () => compare(40))

it.each<Partial<Design>>([
  {},
  {store: 'replaced file'},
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
