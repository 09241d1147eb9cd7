import {type ChildProcess, spawn} from 'node:child_process'
import {cpSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {folderId} from '../../../../src/cluster/supervisor/files/folder-id.ts'
import {lockHolder, takeLock} from '../../../../src/cluster/supervisor/files/lock.ts'
import {create, newSpec} from '../../../../src/cluster/supervisor/files/plan.ts'
import {takeOver} from '../../../../src/cluster/supervisor/files/take-over.ts'
import {isAlive, type ProcessId, startTimeOf} from '../../../../src/cluster/supervisor/processes/process-id.ts'
import {endLeftOvers, listedProcesses, ProcessList} from '../../../../src/cluster/supervisor/processes/process-list.ts'
import {readCluster} from '../../../../src/cluster/supervisor/registry.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let root: string
let a: string
let b: string
/** Stands for the supervisor of `a` and for its node. */
let child: ChildProcess
let id: ProcessId

beforeEach(async () => {
  root = tempDir()
  a = join(root, 'a')
  b = join(root, 'b')
  mkdirSync(a, {mode: 0o700})
  const {spec} = await newSpec({name: 'default', newPorts: true})
  create(a, spec)
  child = spawn(process.execPath, ['-e', 'process.stdin.resume()'], {stdio: ['pipe', 'ignore', 'ignore']})
  const pid = child.pid as number
  id = {pid, startTime: startTimeOf(pid) as string}
  new ProcessList(a).started(1, id)
})
afterEach(() => {
  child.kill('SIGKILL')
})

/** As a supervisor writes it; earlier versions did not name the folder. */
function runs(dir: string, o: {names: boolean}): void {
  const folder = o.names ? {folder: folderId(dir)} : {}
  const record = {...id, socket: join(dir, 'supervisor.sock'), version: '0.1.0', startedWallMs: 1, ...folder}
  writeFileSync(join(dir, 'supervisor.json'), JSON.stringify(record))
  writeFileSync(join(dir, 'lock'), JSON.stringify({...id, ...folder}))
  const [listed] = JSON.parse(readFileSync(join(dir, 'processes.json'), 'utf8'))
  writeFileSync(join(dir, 'processes.json'), JSON.stringify([{...listed, folder: undefined, ...folder}]))
}

const place = (dir: string) => ({name: 'default', dir})

describe.each([
  {what: 'that names its folder', names: true},
  {what: 'of an earlier version', names: false},
])('a copied folder, with state $what', ({names}) => {
  beforeEach(() => {
    runs(a, {names})
    cpSync(a, b, {recursive: true})
  })

  it('is a stopped cluster; the original runs', () => {
    expect(readCluster(place(a)).state).toBe('up')
    expect(lockHolder(a)).toMatchObject(id)
    expect(readCluster(place(b)).state).toBe('stopped')
    expect(lockHolder(b)).toBeUndefined()
    expect(listedProcesses(b)).toEqual([])
  })

  it('can be taken, and nothing of the original ends or is removed by that', async () => {
    writeFileSync(join(a, 'supervisor.sock'), '')
    expect(takeLock(b)).toBeUndefined()
    expect(await takeOver(b)).toEqual([])
    expect(isAlive(id)).toBe(true)
    expect(existsSync(join(a, 'supervisor.sock'))).toBe(true)
    expect(existsSync(join(b, 'supervisor.json'))).toBe(false)
    expect(takeLock(a)).toMatchObject(id)
  })
})

describe('a folder that was moved', () => {
  it('is the same one: its processes are its own', async () => {
    runs(a, {names: true})
    renameSync(a, b)
    expect(readCluster(place(b)).state).toBe('up')
    expect(takeLock(b)).toMatchObject(id)
    expect(await endLeftOvers(b)).toEqual([{node: 1, ...id}])
  })
})
