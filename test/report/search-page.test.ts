import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import type {CrashFinding} from '../../src/base/contracts/crash-search.ts'
import {knownSecrets} from '../../src/base/redaction/known-secrets.ts'
import type {Judgement} from '../../src/checks/verdict.ts'
import {htmlReport} from '../../src/report/html/page.ts'
import {createBundle, extractBundle} from '../../src/run/bundle.ts'
import {redactFolder} from '../../src/run/redaction.ts'
import {trim} from '../../src/run/runs.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {coverageOf, FINDING, RECOVERED, searchReport, WARNING} from './sample-search.ts'

const FOLDER = 'crash-states/1'
const TEXTS = ['n1.log', 'report.md', 'start.sh', 'calls.jsonl', 'config/node1.conf']
const DISK = ['n1/data/db.json', 'n1/data/n1.log']
const OUTPUT = '"panic <b> in /home/ada/db with hunter2-secret"\n'

let dir: string
beforeEach(() => {
  dir = tempDir()
  for (const name of [...TEXTS, ...DISK]) put(`${FOLDER}/${name}`, OUTPUT)
  mkdirSync(join(dir, FOLDER, 'n1/data/empty'))
  put('nodes/n1.log', '1970-01-01T00:00:00.001Z idle-cluster\n')
})

function put(path: string, text: string): void {
  mkdirSync(dirname(join(dir, path)), {recursive: true})
  writeFileSync(join(dir, path), text, {mode: path.endsWith('.sh') ? 0o700 : 0o600})
}

const between = (page: string, from: string, to: string): string => page.split(from)[1].split(to)[0]
const all = (page: string, pattern: RegExp): string[] => [...page.matchAll(pattern)].map(match => match[1])
const BARE: CrashFinding = {
  isPossibleOnExt4: true,
  selector: {},
  fileSystems: ['ext4'],
  repeats: {tried: 1, failed: 1},
  operations: [],
  cells: [],
}
const findingWith = ({dir: folder, ...crash}: Partial<CrashFinding> & {dir?: string}): Judgement => ({
  ...FINDING,
  finding: {of: 'crash', name: 'crash', consequences: [], dir: folder, details: {...BARE, ...crash}},
})
const pageWith = (crash: Parameters<typeof findingWith>[0]): string =>
  htmlReport(searchReport([findingWith(crash)]), dir)

describe('the page of a search', () => {
  it.each([FINDING, WARNING])('opens on the harm and one lane per file ($result)', finding => {
    const page = htmlReport(searchReport([RECOVERED, finding]), dir)
    const lanes = between(between(page, 'class="lanes"', '</figure>'), '<tbody>', '</tbody>')
    expect(between(page, 'class="lead"', '</p>')).toContain(finding.seen)
    expect(all(lanes, /scope="row">([^<]+)/g)).toEqual(['wal/000001.log', 'data.tmp'])
    expect(all(lanes, /class="(?!minor)(?:op )?([^"]+)/g).join()).toBe(
      'durable,durable,torn,crash,later,kept,discarded cause,kept,crash',
    )
    expect(all(lanes, /<td><span class="op ([^"]+)/g)).toEqual(['discarded cause', 'kept'])
  })

  it('shows the recovery that failed, and nothing of the idle cluster', () => {
    const page = htmlReport(searchReport([FINDING]), dir)
    expect(page).toContain('panic &#60;b&#62;')
    expect(all(page, /href="\.\/crash-states\/1\/([^"]+)/g)).toEqual(['n1.log', 'report.md', 'start.sh'])
    expect(page).not.toMatch(/idle-cluster|id="timeline"/)
    expect(between(page, '<body>', '<script')).not.toMatch(/topic|offset/)
  })

  it('shows the requests above the operations, the changed files and the source', () => {
    const operation = {index: 1, call: 'write', path: 'db', text: 'write db', outcome: 'kept'} as const
    const source = {file: 'db.py', line: 8, firstLine: 7, lines: ['def save():', '    write(a < b)']}
    const page = pageWith({
      operations: [{...operation, request: 'put a <v>', response: 'ok'}],
      files: [{path: 'db', excerptAt: 0, before: {bytes: 9, excerpt: 'a<old'}, after: {bytes: 9, excerpt: 'a<new'}}],
      code: [{role: 'guilty', call: 'write', frames: [], source}],
    })
    expect(all(between(page, 'class="requests"', '</tr>'), /<span[^>]*>([^<]+)/g)).toEqual(['put a', '→ ok'])
    expect(all(between(page, 'class="files"', '</figure>'), /<td><code>(.*?)<\/code>/g)).toEqual([
      'a&#60;old',
      'a&#60;<mark>new</mark>',
    ])
    expect(between(page, 'class="source"', '</figure>')).toMatch(/<mark>.* 8<\/span> {6}write\(a &#60; b\)<\/mark>/)
  })

  it('links a failed cell to its finding', () => {
    const coverage = coverageOf(1, 1)
    coverage.sites[0] = {call: 'rename', file: 'db', faults: {kill: 'failed', error: 'failed'}}
    const crash: CrashFinding = {
      ...BARE,
      cells: [{call: 'rename', file: 'db', fault: 'kill'}],
    }
    const page = htmlReport(searchReport([findingWith(crash)], {coverage}), dir)
    const links = all(between(page, 'class="sites"', '</table>'), /href="#([^"]+)/g)
    expect(links).toEqual(all(page, /class="verdict fail" id="([^"]+)/g))
  })

  it('shows the end of a long output', () => {
    put(`${FOLDER}/n1.log`, `first-line\n${'more\n'.repeat(20_000)}last-line\n`)
    expect(all(pageWith({dir: FOLDER}), /(first|last)-line/g)).toEqual(['last'])
  })

  it('lists all of 250 sites, the failed ones first', () => {
    const coverage = coverageOf(200, 250)
    coverage.sites[150] = {call: 'rename', file: 'z<', faults: {kill: 'passed', error: 'failed'}}
    const table = between(htmlReport(searchReport([FINDING], {coverage}), dir), 'class="sites"', '</table>')
    const rows = all(table, /<tr>(<th scope="row".*?)<\/tr>/g).map(row => all(row, />([^<]+)</g))
    expect(rows).toHaveLength(250)
    expect(rows[0]).toEqual(['z&#60;', 'rename', 'passed', '–', 'failed'])
    expect([rows[50][2], rows[51][2]]).toEqual(['not tried', 'passed'])
  })

  it.each([undefined, 'crash-states/gone', `nodes/../${FOLDER}`])('has no output for the folder %s', folder => {
    expect(pageWith({dir: folder})).not.toContain('panic')
  })
})

describe('the folder of a finding', () => {
  const unchanged = (run: string): string[] =>
    [...TEXTS, ...DISK].filter(name => readFileSync(join(run, FOLDER, name), 'utf8') === OUTPUT)

  it('stays in a run that passed', () => {
    trim(dir)
    expect(unchanged(dir)).toEqual([...TEXTS, ...DISK])
  })

  it('loses its secrets, except on the disks and in generated code', () => {
    knownSecrets.add([{name: 'DB_PASSWORD', value: 'hunter2-secret'}])
    redactFolder(dir)
    expect(unchanged(dir)).toEqual(['start.sh', 'config/node1.conf', ...DISK])
  })

  it('is bundled without home directories, and with its disks as they are', async () => {
    await createBundle(dir, 'run', join(dir, 'run.tgz'))
    await extractBundle(join(dir, 'run.tgz'), join(dir, 'in'))
    expect(unchanged(join(dir, 'in'))).toEqual(DISK)
    expect(existsSync(join(dir, 'in', FOLDER, 'n1/data/empty'))).toBe(true)
  })
})
