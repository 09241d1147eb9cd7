// Where the simulated disk is, and what its removal leaves alone.
import {chmodSync, existsSync, linkSync, mkdirSync, opendirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import {isInMemory} from '../../../../../src/base/io/node/disk-folder.ts'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {readImage, writeImage} from '../../../../../src/disk/power-loss/states/image-files.ts'
import {RestoredFiles} from '../../../../../src/disk/power-loss/states/restored-files.ts'
import {restoreAccess} from '../../../../../src/search/crash/subjects/directory/access.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const MEMORY = '/dev/shm'
const hasMemory = existsSync(MEMORY) && isInMemory(MEMORY)
const modeOf = (path: string) => statSync(path).mode & 0o777

function listingOf(dir: string): string[] {
  const handle = opendirSync(dir)
  const names: string[] = []
  for (let entry = handle.readSync(); entry; entry = handle.readSync()) names.push(entry.name)
  handle.closeSync()
  return names
}

describe.runIf(canTrace && hasMemory)('the simulated disk', () => {
  it.for([undefined, MEMORY])('is not in memory with TMPDIR=%s', async (folder, {skip}) => {
    skip(isInMemory('/var/tmp'), 'needs /var/tmp on a disk')
    const types = join(tempDir(), 'types')
    const run = 'echo new >tmp && sync tmp && mv tmp file && sync .'
    const check = `stat -f -c %T . >>${shellWord(types)}; test -s file`
    vi.stubEnv('TMPDIR', folder)
    const {result, coverage} = await searched({setup: 'echo old >file', run, check}, {only: {fault: 'kill'}})
    expect([result, coverage?.limits]).toEqual(['pass', undefined])
    expect(readFileSync(types, 'utf8')).not.toContain('tmpfs')
  })

  it('does not list a restored directory in the order of its names, if it has to be in memory', () => {
    const source = tempDir()
    const names = Array.from({length: 10}, (_, n) => `${n}.log`)
    mkdirSync(join(source, 'data'))
    for (const name of names) writeFileSync(join(source, 'data', name), name)
    const target = tempDir(MEMORY)
    writeImage(readImage(source), target, new RestoredFiles())
    const listed = listingOf(join(target, 'data'))
    expect([...listed].sort()).toEqual(names)
    expect([names, [...names].reverse()]).not.toContainEqual(listed)
  })
})

describe('a file of the user that is linked into the simulated disk', () => {
  it.runIf(canTrace)('keeps its mode if the search ends early, and the disk is removed', async () => {
    const dir = tempDir()
    writeFileSync(join(dir, 'fixture'), 'old', {mode: 0o444})
    const setup = `pwd >${dir}/disk; mkdir locked; ln ${dir}/fixture locked; chmod 500 locked`
    const {result} = await searched({setup, run: 'echo new >other', check: 'false'})
    const disk = readFileSync(join(dir, 'disk'), 'utf8').trim()
    expect([result, modeOf(join(dir, 'fixture')), existsSync(disk)]).toEqual(['unknown', 0o444, false])
  })

  it('keeps its mode when the others are made readable', () => {
    const [root, outside] = [tempDir(), tempDir()]
    const [dir, own, linked] = ['dir', 'dir/own', 'dir/linked'].map(name => join(root, name))
    mkdirSync(dir)
    for (const path of [own, linked]) writeFileSync(path, '', {mode: 0o200})
    linkSync(own, join(root, 'second name'))
    linkSync(linked, join(outside, 'fixture'))
    chmodSync(dir, 0)
    restoreAccess(root)
    expect([dir, own, linked].map(modeOf)).toEqual([0o700, 0o600, 0o200])
  })
})
