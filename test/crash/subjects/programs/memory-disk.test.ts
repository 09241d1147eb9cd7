import {mkdirSync, mkdtempSync, opendirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished} from 'vitest'
import {shellWord} from '../../../../src/base/shell-word.ts'
import {readImage, writeImage} from '../../../../src/crash/model/image-files.ts'
import {RestoredFiles} from '../../../../src/crash/model/restored-files.ts'
import {memoryFolder} from '../../../../src/crash/subjects/directory/memory-disk.ts'
import {canTrace, searched, temporaryFolder} from './search.ts'

const {TMPDIR: _, ...env} = process.env
const memory = memoryFolder(env)
const REPLACE = 'echo new >tmp && sync tmp && mv tmp file && sync .'

/** Returns the result of a search, and whether its last check ran in memory. */
async function searchedWith(run: string, variables = {}) {
  const place = join(temporaryFolder(), 'place')
  const check = `pwd >${shellWord(place)}; test -s file`
  const only = {fault: 'kill'} as const
  const {result} = await searched({setup: 'echo old >file', run, check}, {env: {...env, ...variables}, only})
  return {result, isInMemory: readFileSync(place, 'utf8').startsWith(`${memory}/`)}
}

function listingOf(dir: string): string[] {
  const handle = opendirSync(dir)
  const names: string[] = []
  for (let entry = handle.readSync(); entry; entry = handle.readSync()) names.push(entry.name)
  handle.closeSync()
  return names
}

describe.runIf(canTrace && memory)('the simulated disk', () => {
  it('is in memory', async () => {
    expect(await searchedWith(REPLACE)).toEqual({result: 'pass', isInMemory: true})
  })

  it('is where the user has put temporary files', async () => {
    expect(await searchedWith(REPLACE, {TMPDIR: temporaryFolder()})).toEqual({result: 'pass', isInMemory: false})
  })

  it.each([
    ['refuses tmpfs', `[ "$(stat -f -c %T .)" != tmpfs ] && ${REPLACE}`],
    ['leaves out an operation on tmpfs', `[ "$(stat -f -c %T .)" = tmpfs ] || touch other; ${REPLACE}`],
    ['preallocates a large file', `fallocate -l 64M large && ${REPLACE}`],
  ])('is not in memory if the program %s', async (_, run) => {
    expect(await searchedWith(run)).toEqual({result: 'pass', isInMemory: false})
  })

  it('does not list a restored directory in the order of its names', () => {
    const source = temporaryFolder()
    const names = Array.from({length: 10}, (_, n) => `${n}.log`)
    mkdirSync(join(source, 'data'))
    for (const name of names) writeFileSync(join(source, 'data', name), name)
    const target = mkdtempSync(join(memory!, 'chronik-test-'))
    onTestFinished(() => rmSync(target, {recursive: true}))
    writeImage(readImage(source), target, new RestoredFiles())
    const listed = listingOf(join(target, 'data'))
    expect([...listed].sort()).toEqual(names)
    expect([names, [...names].reverse()]).not.toContainEqual(listed)
  })
})
