import {describe, expect, it} from 'vitest'
import {WRONG_DIRECTORY} from './file-systems.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace)('the file systems of a search', {timeout: 120_000}, () => {
  it('fails the fsync of a wrong directory, which only XFS loses, unless ext4 is asked for', async () => {
    const {findings} = await searched(WRONG_DIRECTORY)
    expect(findings).toMatchObject([{cause: 'directory-not-synced', fileSystems: ['posix', 'xfs']}])
    expect((await searched(WRONG_DIRECTORY, {fileSystem: 'ext4'})).result).toBe('pass')
  })
})
