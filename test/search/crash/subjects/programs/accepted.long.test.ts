import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {listOf} from './accepted.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace)('a search with accepted findings', () => {
  it('fails once it is made through another function of Node.js, in the same request', async () => {
    const file = join(tempDir(), 'store.cjs')
    const command = {setup: 'echo a > db', run: `${shellWord(process.execPath)} ${file}`, check: 'grep -q a db'}
    const use = (calls: string): void =>
      writeFileSync(
        file,
        `function rewrite() { require('fs').writeFileSync('db', 'a', {flush: true}) }
         function repair() { rewrite() }
         function put() { rewrite() }
         ${calls}; console.log('saved')`,
      )
    use('repair()')
    const accepted = await listOf(command)
    expect(accepted.entries[0]).toMatchObject({callPaths: [expect.stringMatching(/^rewrite < repair/)]})
    expect((await searched(command, {accepted})).result).toBe('pass')
    use('repair(); put()')
    expect((await searched(command, {accepted})).result).toBe('fail')
  })
})
