import {existsSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {gunzipSync} from 'node:zlib'
import {expect, it} from 'vitest'
import {knownSecrets} from '../../src/base/redaction/known-secrets.ts'
import {REDACTED} from '../../src/base/secrets.ts'
import {followSecretsOf, readListedSecrets} from '../../src/cluster/supervisor/files/secrets-file.ts'
import {gzipMember} from '../../src/lab/evidence/gzip-members.ts'
import {createBundle, extractBundle} from '../../src/run/bundle.ts'
import {diskFilesWithSecrets, redactFolder} from '../../src/run/redaction.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {searchReport} from '../report/sample-search.ts'

const SECRET = 'of"the-folder-1'

function folderWith(files: Record<string, string | Uint8Array>): string {
  const dir = tempDir()
  for (const [path, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), {recursive: true})
    writeFileSync(join(dir, path), contents)
  }
  return dir
}

it('redacts the strings of JSON files, and keeps their keys, numbers and identifiers', () => {
  knownSecrets.add([SECRET, 'forgotten-vote', '987654321'].map(value => ({name: 'PASSWORD', value})))
  const data = (text: string) => ({harm: 'forgotten-vote', 'forgotten-vote': 987654321, lines: [`a ${text}`]})
  const line = `${JSON.stringify(data(SECRET))}\n`
  const pretty = JSON.stringify(data(SECRET), null, 2)
  const dir = folderWith({'plan.json': pretty, 'replica-logs.jsonl': line, 'evidence.jsonl.gz': gzipMember(line)})
  redactFolder(dir)
  const read = (name: string) => readFileSync(join(dir, name))
  const texts = [read('plan.json'), read('replica-logs.jsonl'), gunzipSync(read('evidence.jsonl.gz'))]
  expect(texts.map(text => JSON.parse(String(text)))).toEqual(texts.map(() => data(REDACTED)))
})

it('leaves a file of a disk as it is, and out of the bundle if it has a secret', async () => {
  knownSecrets.add([{name: 'PASSWORD', value: SECRET}])
  const dir = folderWith({'nodes/n1/db.conf': SECRET, 'nodes/n1/wal.log': 'data'})
  redactFolder(dir)
  expect(readFileSync(join(dir, 'nodes/n1/db.conf'), 'utf8')).toBe(SECRET)
  writeFileSync(
    join(dir, 'report.json'),
    JSON.stringify({...searchReport([]), filesWithSecrets: diskFilesWithSecrets(dir)}),
  )
  await createBundle(dir, 'run', join(dir, 'run.tgz'))
  await extractBundle(join(dir, 'run.tgz'), join(dir, 'in'))
  expect(['db.conf', 'wal.log'].map(name => existsSync(join(dir, 'in/nodes/n1', name)))).toEqual([false, true])
})

it("learns a cluster's secrets even if its directory has been removed since", () => {
  const dir = tempDir()
  const secret = {name: 'TOKEN', value: 'of-a-failed-start-1'}
  followSecretsOf(dir)
  writeFileSync(join(dir, 'secrets.jsonl'), `{"name": "cut\n${JSON.stringify(secret)}\n`)
  rmSync(dir, {recursive: true})
  readListedSecrets()
  expect(knownSecrets.all).toContainEqual(secret)
})
