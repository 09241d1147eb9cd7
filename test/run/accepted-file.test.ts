import {readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {expect, it} from 'vitest'
import {REDACTED} from '../../src/base/secrets.ts'
import {covers, withAcceptance} from '../../src/checks/accepted-findings.ts'
import type {Verdict} from '../../src/checks/verdict.ts'
import {idOfEntry} from '../../src/report/accepted-findings.ts'
import type {Report} from '../../src/report/report.ts'
import {acceptedList, acceptFinding, addAccepted, removeEntries} from '../../src/run/accepted-file.ts'
import {listForProgram} from '../../src/run/accepted-program.ts'
import {failure} from '../helpers/anomalies.ts'
import {refusalOf} from '../helpers/refusal.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const SIGNATURE = {cause: 'not-synced', call: 'write', file: '*.log', fault: 'power-loss', harm: 'loss'} as const
const ENTRY = {reason: 'known', ...SIGNATURE}
const textOf = (...findings: object[]) => JSON.stringify({schema: 1, findings}, null, 2)

function fileWith(contents: string | Buffer) {
  const file = join(tempDir(), 'accepted.json')
  writeFileSync(file, contents)
  return file
}

it.each([
  ['a byte order mark and CRLF', `\uFEFF${textOf(ENTRY).replaceAll('\n', '\r\n')}`],
  ['UTF-16', Buffer.from(`\uFEFF${textOf(ENTRY)}`, 'utf16le')],
])('reads a file with %s', (_, contents) => {
  expect(acceptedList(fileWith(contents), {}, false).entries).toEqual([ENTRY])
})

function refusalOfFile(contents: string) {
  const file = fileWith(contents)
  return refusalOf(() => acceptedList(file, {}, true), dirname(file))
}

it.each([
  ['fiel', textOf(ENTRY, {...ENTRY, fiel: 'x'})],
  ['harm', textOf({...ENTRY, harm: undefined})],
  ['file', textOf({...ENTRY, file: undefined})],
  ['cause', textOf({...ENTRY, cause: 'not-sync'})],
  ['schema', '{"schema": 2, "findings": []}'],
])('names the wrong field %s of a damaged file, and does not overwrite it', (field, contents) => {
  const {code, message} = refusalOfFile(contents)
  expect([code, message]).toEqual(['CHRONIK_ACCEPTED_FILE', expect.stringContaining(field)])
  expect(message).toMatchSnapshot()
})

it('names the line of a syntax error, and a merge conflict', () => {
  const syntax = refusalOfFile(textOf(ENTRY).replace('"loss"', '"loss",'))
  const conflict = refusalOfFile(`<<<<<<< HEAD\n${textOf(ENTRY)}`)
  expect([syntax.code, conflict.code]).toEqual(['CHRONIK_ACCEPTED_FILE', 'CHRONIK_ACCEPTED_FILE'])
  expect(syntax.message).toMatch(/JSON.*line 11/)
  expect(conflict.message).toMatchInlineSnapshot(`"DIR/accepted.json has the markers of a merge conflict."`)
})

it('applies an entry only to its engine and file system', () => {
  const file = fileWith(textOf(ENTRY, {...ENTRY, engine: 'etcd'}, {...ENTRY, fileSystem: 'posix'}))
  expect(acceptedList(file, {engine: 'embedded', fileSystem: 'ext4'}, false).entries).toEqual([ENTRY])
  expect(acceptedList(file, {engine: 'etcd', fileSystem: 'posix'}, false).entries).toEqual([])
})

it.each([
  {cause: undefined},
  {call: 'truncate'},
  {file: 'index'},
  {fault: 'kill' as const},
  {harm: 'exit' as const},
  {workload: 'queue'},
  {anomalies: ['duplicate']},
])('does not accept a finding with %o', change => {
  expect([covers(ENTRY, SIGNATURE), covers(ENTRY, {...SIGNATURE, ...change})]).toEqual([true, false])
})

it.each([
  [{during: ['repair'], callPaths: ['save < repair < main']}, true],
  [{callPaths: ['save < repair']}, true],
  [{during: ['put', 'repair']}, false],
  [{callPaths: ['save < put < main']}, false],
  [{callPaths: ['save < repairAll < main']}, false],
])('an entry of one request and call path covers %o: %s', (callers, isCovered) => {
  const entry = {...ENTRY, during: ['repair'], callPaths: ['save < repair < main']}
  expect([covers(entry, {...SIGNATURE, ...callers}), covers(ENTRY, {...SIGNATURE, ...callers})]).toEqual([
    isCovered,
    true,
  ])
})

it.each([
  ['names them', [{...ENTRY, during: ['put']}], ['put'], undefined],
  ['does not name them', [ENTRY], ['put'], 'accepted-everywhere'],
  ['does not name them, beside one that does', [ENTRY, {...ENTRY, during: ['put']}], ['put'], undefined],
  ['cannot name them', [ENTRY], [], undefined],
])('the limit of accepting a finding in some requests, by an entry that %s', (_, entries, during, limit) => {
  const list = {file: 'accepted.json', scope: {}, entries}
  const judgement = withAcceptance(failure({expected: 'a', seen: 'b'}), {...SIGNATURE, during}, list)
  expect([judgement.accepted, judgement.limit?.id]).toEqual(['known', limit])
})

it('an entry applies only to its program, from any directory, and an entry without one to all', () => {
  const file = fileWith(textOf({...ENTRY, program: '--adapter ./store'}, {...ENTRY, file: 'old'}))
  const filesFor = (adapter: string) => listForProgram(acceptedList(file, {}, false), {adapter}).entries
  expect(['./store', join(dirname(file), 'store'), './other'].map(one => filesFor(one).length)).toEqual([2, 2, 1])
})

it('adds an entry for each program that has the bug, and stores no flags that have lost a secret', () => {
  const file = fileWith(textOf())
  const verdict = {title: 'a', seen: 'b', signature: SIGNATURE} as Verdict
  const programs = ['--adapter ./a', '--adapter ./a', '--adapter ./b', `--set password=${REDACTED}`]
  for (const program of programs) acceptFinding(file, verdict, {}, {reason: 'known', program})
  const {entries} = acceptedList(file, {}, false)
  expect(entries.map(({program}) => program)).toEqual(['--adapter ./a', '--adapter ./b', undefined])
})

it('removes entries by their ids, and none if an id is unknown', () => {
  const other = {...ENTRY, file: 'other', engine: 'etcd'}
  const file = fileWith(textOf(other, ENTRY))
  const id = idOfEntry({...ENTRY, reason: 'another one'})
  expect(() => removeEntries(file, [id, 'ffff'])).toThrow(expect.objectContaining({code: 'CHRONIK_ACCEPTED_FILE'}))
  expect(removeEntries(file, [id])).toEqual([ENTRY])
  expect(JSON.parse(readFileSync(file, 'utf8')).findings).toEqual([other])
})

it('adds each new failure once, and keeps the other entries', () => {
  const others = [ENTRY, {...ENTRY, file: 'gone'}]
  const file = fileWith(textOf(...others))
  const added = {...SIGNATURE, harm: 'exit'}
  const checks = [SIGNATURE, added, added, undefined].map(signature => ({
    result: 'fail',
    title: 'a',
    expected: '',
    seen: 'b',
    signature,
  }))
  addAccepted(file, [{steps: [{checks}], acceptedFindings: {scope: {}}} as unknown as Report])
  expect(JSON.parse(readFileSync(file, 'utf8')).findings).toEqual([...others, {...added, reason: '', title: 'a: b'}])
})
