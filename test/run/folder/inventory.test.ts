import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import {dirname, join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {startTimeOf} from '../../../src/cluster/supervisor/processes/process-id.ts'
import {entriesOf, fingerprintOf} from '../../../src/run/folder/entries.ts'
import {closeInventory} from '../../../src/run/folder/inventory.ts'
import {makeRunDir, removeRuns, requireOutside, trim} from '../../../src/run/runs.ts'
import {released, unpack} from '../../helpers/released.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const BEGAN_MS = Date.UTC(2026, 0, 31)
const FINDING = 'crash-states/1-not-synced'
const OF_KILLED_RUN = {
  'plan.json': '{"suite": "recovery", "seed": "5eed", "cluster": "scratch"}',
  'history.jsonl': '',
  'suite-host.log': 'printed',
  'nodes/n1.log': 'printed',
  'nodes/n1-end/wal/0.log': 'records',
  [`${FINDING}.ts`]: "import {lab} from 'chronik/lab'\n",
  [`${FINDING}/report.md`]: '# A bug',
}
const OF_RUN = {
  ...OF_KILLED_RUN,
  'report.json': `{"schema": 1, "chronik": "0.7.0", "startedAt": "${new Date(BEGAN_MS).toISOString()}", "tookMs": 1}`,
  'report.html': '<!doctype html><p class="eyebrow">chronik verify</p>',
}

let out: string
beforeEach(() => {
  out = join(tempDir(), 'out')
})

function put(files: Record<string, string>, dir = out): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), {recursive: true})
    writeFileSync(join(dir, path), text)
  }
}

const use = (dir = out): string => makeRunDir('recovery', {out: dir, atWallMs: 0})
const contents = (): string[] => entriesOf(out, () => true).map(entry => `${entry.path} ${fingerprintOf(entry)}`)

function setTimes(ms: number): void {
  for (const {fullPath} of entriesOf(out, () => true)) utimesSync(fullPath, ms / 1_000, ms / 1_000)
}

function expectRefusal(path: string, act: () => unknown = use): void {
  const before = contents()
  expect(act).toThrow(expect.objectContaining({exitCode: 2, message: expect.stringContaining(join(out, path))}))
  expect(contents()).toEqual(before)
}

function expectReuse(): void {
  use()
  expect(readdirSync(out)).toEqual(['inventory.json'])
}

function endedRun(dir = out): void {
  put(OF_RUN, use(dir))
  closeInventory(dir)
}

const FOLDERS: Record<string, () => void> = {
  'a run that has ended': endedRun,
  'a killed run': () => {
    const inventory = {schema: 1, chronik: '0.8.0', writer: {pid: process.ppid, startTime: 'of another process'}}
    put({...OF_KILLED_RUN, 'inventory.json': JSON.stringify(inventory), '.report.json.tmp': '{"sch'})
    setTimes(BEGAN_MS)
  },
  'a run of 0.7.0': () => {
    put(OF_RUN)
    setTimes(BEGAN_MS)
  },
  'a killed run of 0.7.0': () => {
    put(OF_KILLED_RUN)
    setTimes(BEGAN_MS)
  },
}

describe.each(Object.keys(FOLDERS))('the folder of %s', name => {
  beforeEach(() => {
    FOLDERS[name]()
  })

  it('is reused', expectReuse)

  it('is reused after it was copied', () => {
    renameSync(out, `${out}-original`)
    cpSync(`${out}-original`, out, {recursive: true})
    expectReuse()
  })

  it.each([
    'notes.txt',
    'report.xml',
    'shard.json',
    'nodes/notes.txt',
    'nodes/n2.log',
    'nodes/n1-end/wal/notes.txt',
    `${FINDING}/notes.md`,
  ])('is refused if %s was added', path => {
    put({[path]: 'mine'})
    expectRefusal(path)
  })

  it('is refused if a folder was added to runs', () => {
    put({'runs/monday/measurements.csv': '1,2'})
    expectRefusal('runs')
  })

  it.each([`${FINDING}.ts`, `${FINDING}/report.md`])('is refused if %s was edited', path => {
    appendFileSync(join(out, path), '// mine')
    expectRefusal(path)
  })

  it('is refused if an old file was moved into the data of a node', () => {
    put({old: 'mine'}, dirname(out))
    utimesSync(join(out, '../old'), 1, 1)
    renameSync(join(out, '../old'), join(out, 'nodes/n1-end/old'))
    expectRefusal('nodes/n1-end')
  })

  it('is refused if one of its folders was replaced by a link', () => {
    renameSync(join(out, 'nodes'), `${out}-nodes`)
    symlinkSync(`${out}-nodes`, join(out, 'nodes'))
    expectRefusal('nodes')
  })
})

describe('--out', () => {
  it.each([
    'report.json',
    'plan.json',
    'inventory.json',
    'suite-host.log',
    'history.jsonl',
    'nodes/n1.log',
  ])("refuses a folder with another program's %s", path => {
    put({[path]: '{"schema": 1, "suite": "unit", "runs": [], "steps": []}'})
    expectRefusal(path)
  })

  it('refuses the folder that holds an input, such as the regression test to run', () => {
    endedRun()
    expectRefusal(`${FINDING}.ts`, () => requireOutside(out, [join(out, `${FINDING}.ts`)]))
    expect(() => requireOutside(`${out}-2`, [join(out, `${FINDING}.ts`)])).not.toThrow()
  })

  it('refuses a file', () => {
    writeFileSync(out, 'mine')
    expect(use).toThrow(expect.objectContaining({exitCode: 2}))
    expect(readFileSync(out, 'utf8')).toBe('mine')
  })

  it('refuses the folder of a run that is in progress', () => {
    const writer = {pid: process.ppid, startTime: startTimeOf(process.ppid)}
    put({'inventory.json': JSON.stringify({schema: 1, chronik: '0.8.0', writer})})
    expectRefusal('')
  })

  it('does not take for its own what was added during the run', () => {
    put({...OF_RUN, 'nodes/notes.txt': 'mine'}, use())
    trim(out)
    closeInventory(out)
    expect(readdirSync(join(out, 'nodes'))).toEqual(['notes.txt'])
    expectRefusal('nodes/notes.txt')
  })

  it('checks every run of a batch before it removes one', () => {
    use()
    for (const id of ['1-raft', '2-raft']) endedRun(join(out, 'runs', id))
    closeInventory(out)
    put({'runs/2-raft/notes.txt': 'mine'})
    expectRefusal('runs/2-raft/notes.txt')
    renameSync(join(out, 'runs/2-raft/notes.txt'), `${out}.txt`)
    expectReuse()
  })

  it('reuses a batch of 0.7.0 that was killed before its summary', () => {
    put(OF_KILLED_RUN, join(out, 'runs/1-raft'))
    put({'runs/2-raft/suite-host.log': ''})
    expectReuse()
  })

  it.each(
    readdirSync(released).filter(name => statSync(join(released, name)).isDirectory()),
  )('reuses a run of the release %s', async release => {
    const into = tempDir()
    await unpack(join(released, release, 'run-recovery.tgz'), into)
    renameSync(join(into, readdirSync(into)[0]), out)
    expectReuse()
  })

  it("removes the links and the odd names in a node's data, and not what the links point to", ({skip}) => {
    skip(process.platform !== 'linux', 'other systems have only names in UTF-8')
    put({precious: 'mine'}, `${out}-other`)
    put(OF_RUN, use())
    symlinkSync(`${out}-other`, join(out, 'nodes/n1-end/link'))
    writeFileSync(Buffer.concat([Buffer.from(join(out, 'nodes/n1-end/a\nb')), Buffer.of(0xff)]), '')
    closeInventory(out)
    expectReuse()
    expect(readdirSync(`${out}-other`)).toEqual(['precious'])
  })
})

describe('deleting runs', () => {
  it('deletes none if one has a file of the user', () => {
    const other = `${out}-other`
    for (const dir of [other, out]) endedRun(dir)
    put({[`${FINDING}/notes.md`]: 'mine'})
    expectRefusal(`${FINDING}/notes.md`, () => removeRuns([other, out], tempDir()))
    expect(existsSync(join(other, 'report.json'))).toBe(true)
    removeRuns([other], tempDir())
    expect(existsSync(other)).toBe(false)
  })
})
