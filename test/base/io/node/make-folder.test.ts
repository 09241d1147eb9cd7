import {existsSync, statSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {makeFolder, makeTemporaryFolder} from '../../../../src/base/io/node/make-folder.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {thrownBy} from '../../../helpers/thrown.ts'

let root: string
beforeEach(() => {
  root = tempDir()
})

/** The message of the error of the environment that it throws. */
async function refusalOf(run: () => unknown): Promise<string> {
  const error = await thrownBy(run)
  expect(error).toMatchObject({code: 'CHRONIK_ENVIRONMENT', exitCode: 4})
  return error.message.replaceAll(root, 'ROOT')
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

  it('names what is in the way, however far up', async () => {
    writeFileSync(join(root, 'file'), '')
    symlinkSync('/not/mounted', join(root, 'dangling'))
    expect(await refusalOf(() => makeFolder(join(root, 'file', 'a', 'b')))).toMatchInlineSnapshot(
      `"ROOT/file is a file; a folder has to be there."`,
    )
    expect(await refusalOf(() => makeFolder(join(root, 'dangling', 'a')))).toMatchInlineSnapshot(
      `"ROOT/dangling is a link to /not/mounted, which is not there."`,
    )
    const long = 'x'.repeat(300)
    expect(await refusalOf(() => makeFolder(join(root, long)))).toContain(long)
    expect(await refusalOf(() => makeTemporaryFolder('t-', join(root, 'none')))).toMatchInlineSnapshot(
      `"ROOT/none is not there; temporary folders are made in it."`,
    )
  })

  it('ends where a folder says that nothing can be in it', async ({skip}) => {
    skip(process.platform !== 'linux', 'needs Linux')
    expect(await refusalOf(() => makeFolder('/proc/nobody/state'))).toMatchInlineSnapshot(
      `"/proc/nobody cannot be made in /proc."`,
    )
  })
})
