import {readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {UsageError} from '../../src/base/errors.ts'
import {STARTER_LANGUAGES, writeAdapterStarter} from '../../src/cli/adapter-starters.ts'
import {STORE_KINDS} from '../../src/search/crash/subjects/adapter/protocol.ts'
import {expectProtocol} from '../helpers/starters.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

it.for(STORE_KINDS)('the JavaScript starter for %s follows the protocol, in a path that needs quotes', async kind => {
  const {adapter} = writeAdapterStarter(join(dir, "it's $new"), 'javascript', kind)
  await expectProtocol(adapter, kind, dir)
})

it.for(STARTER_LANGUAGES)('each starter in %s has the requests of its kind alone, and no marker', language => {
  const requests = {kv: 'batch', log: 'truncate', queue: 'push'}
  for (const kind of STORE_KINDS) {
    const texts = writeAdapterStarter(join(dir, kind), language, kind).files.map(file => readFileSync(file, 'utf8'))
    const has = (request: string) => new RegExp(`"${request}"|^  (async )?${request}[:(]`, 'm').test(texts[0])
    expect(STORE_KINDS.filter(other => has(requests[other]))).toEqual([kind])
    expect(/(\w+)["'], ["']durable/.exec(texts[0])?.[1]).toBe(kind)
    expect(texts.join('')).not.toMatch(/(\/\/|#) (end )?only/)
  }
})

it.for<[string, (path: string) => void]>([
  ['a file', path => writeFileSync(path, 'mine')],
  ['a dangling link', path => symlinkSync('absent', path)],
])('writes nothing if %s has the name of its last file', ([, create]) => {
  create(join(dir, 'go.mod'))
  expect(() => writeAdapterStarter(dir, 'go', 'kv')).toThrow(UsageError)
  expect(readdirSync(dir)).toEqual(['go.mod'])
})

it('refuses a directory that is a file', () => {
  writeFileSync(join(dir, 'adapter'), 'mine')
  expect(() => writeAdapterStarter(join(dir, 'adapter'), 'c', 'kv')).toThrow(UsageError)
  expect(readFileSync(join(dir, 'adapter'), 'utf8')).toBe('mine')
})
