import {readFileSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {labTest, writeFinding} from '../../../src/base/finding/folder.ts'
import {literal} from '../../../src/base/finding/lab-file.ts'
import {knownSecrets} from '../../../src/base/redaction/known-secrets.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it('writes a bug report without local paths and secrets in any of its parts, and a test beside its folder', () => {
  const dir = join(tempDir(), 'lost')
  const text = `${dir}/my_store.ts hunter2_x`
  const paragraphs = [text, {list: [text]}, {caption: text, block: [text]}]
  const report = {title: text, program: [text], happens: paragraphs, reproduce: paragraphs, settings: [text]}
  knownSecrets.add([{name: 'PASSWORD', value: 'hunter2_x'}])
  writeFinding(
    dir,
    {report, test: labTest('source'), evidence: {'start.sh': ''}},
    {rerun: lab => `verify ${lab} -e ${text}`},
  )
  const written = readFileSync(join(dir, 'report.md'), 'utf8')
  expect(written).not.toMatch(new RegExp(`${dir}|hunter2`))
  expect(written).toContain('verify ./lost.ts -e my_store.ts')
  expect(written.match(/^## .*/gm)).toHaveLength(4)
  expect(readFileSync(`${dir}.ts`, 'utf8')).toBe('source')
  expect(['report.md', 'start.sh'].map(name => statSync(join(dir, name)).mode & 0o777)).toEqual([0o600, 0o700])
})

it('writes data as source code that gives the same data', () => {
  const data = {'a-b': ["it's", 'a\n"b"\\', null, [], {}], long: Array.from({length: 60}, (_, at) => ({at}))}
  expect(new Function(`return ${literal(data)}`)()).toEqual(data)
})
