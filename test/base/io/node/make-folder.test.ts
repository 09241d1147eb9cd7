import {existsSync, statSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {makeFolder, makeTemporaryFolder} from '../../../../src/base/io/node/make-folder.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let root: string
beforeEach(() => {
  root = tempDir()
})

const environment = (message: string) =>
  expect.objectContaining({code: 'CHRONIK_ENVIRONMENT', exitCode: 4, message: expect.stringContaining(message)})

/** What it throws. */
function thrown(run: () => unknown): unknown {
  try {
    run()
  } catch (error) {
    return error
  }
  return undefined
}

describe('making a folder', () => {
  it('makes those above it too, for this user alone, and takes one that is there', () => {
    makeFolder(join(root, 'a', 'b'))
    makeFolder(join(root, 'a', 'b'))
    for (const dir of ['a', 'a/b']) expect(statSync(join(root, dir)).mode & 0o777).toBe(0o700)
    symlinkSync(join(root, 'a'), join(root, 'link'))
    makeFolder(join(root, 'link', 'c'))
    expect(existsSync(join(root, 'a', 'c'))).toBe(true)
  })

  it('names what is in the way, however far up', () => {
    writeFileSync(join(root, 'file'), '')
    symlinkSync('/not/mounted', join(root, 'dangling'))
    expect(thrown(() => makeFolder(join(root, 'file', 'a', 'b')))).toEqual(environment(`${root}/file is a file`))
    expect(thrown(() => makeFolder(join(root, 'dangling', 'a')))).toEqual(
      environment(`${root}/dangling is a link to /not/mounted, which is not there.`),
    )
    const long = 'x'.repeat(300)
    expect(thrown(() => makeFolder(join(root, long)))).toEqual(environment(long))
    expect(thrown(() => makeTemporaryFolder('t-', join(root, 'none')))).toEqual(
      environment(`${root}/none is not there`),
    )
  })

  it('ends where a folder says that nothing can be in it', ({skip}) => {
    skip(process.platform !== 'linux', 'needs Linux')
    expect(thrown(() => makeFolder('/proc/nobody/state'))).toEqual(environment('/proc/nobody cannot be made in /proc.'))
  })
})
