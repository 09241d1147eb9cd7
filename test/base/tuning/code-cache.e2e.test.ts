import {readdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {compileCached} from '../../../src/base/tuning/code-cache.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

describe('the bytecode that a program keeps for its next start', () => {
  let dir: string
  beforeEach(() => {
    dir = tempDir()
  })

  function start(source: string): {value: unknown; cached: boolean} {
    writeFileSync(join(dir, 'program.js'), source)
    const script = compileCached(join(dir, 'program.js'))
    return {value: script.runInThisContext(), cached: script.cachedDataRejected === false}
  }

  it('is used from the second start on', () => {
    expect(start('1 + 1')).toEqual({value: 2, cached: false})
    expect(start('1 + 1')).toEqual({value: 2, cached: true})
  })

  it('is not used for another program of the same length', () => {
    start('1 + 1')
    expect(start('1 + 2')).toEqual({value: 3, cached: false})
  })

  it('is not used after a move, because it holds the old path', () => {
    start('new Error().stack')
    renameSync(dir, `${dir}-moved`)
    dir = `${dir}-moved`
    expect(start('new Error().stack')).toEqual({value: expect.stringContaining(dir), cached: false})
  })

  it.each([
    ['is empty', (bytes: Buffer) => bytes.subarray(0, 0)],
    ['ends in other bytes', (bytes: Buffer) => bytes.fill(0xee, bytes.length - 20)],
  ])('is made again when it %s', (_, damage) => {
    start('1 + 1')
    const file = join(dir, 'cache', readdirSync(join(dir, 'cache'))[0])
    writeFileSync(file, damage(readFileSync(file)))
    expect(start('1 + 1')).toEqual({value: 2, cached: false})
    expect(start('1 + 1')).toEqual({value: 2, cached: true})
  })

  it('is not needed where nothing can be written', () => {
    writeFileSync(join(dir, 'cache'), 'a file in the place of the folder')
    expect(start('1 + 1')).toEqual({value: 2, cached: false})
  })
})
