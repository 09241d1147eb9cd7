import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import type {Fact} from '../../../../src/base/contracts/fact.ts'
import type {DiskFaults} from '../../../../src/base/contracts/inside.ts'
import {InsideFaults} from '../../../../src/cluster/supervisor/faults/inside.ts'
import {FaultList} from '../../../../src/cluster/supervisor/faults/list.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {killAt} from '../../../../src/cluster/supervisor/verbs/kill-at.ts'
import {WRITE_TRACKING} from '../../../../src/disk/power-loss/undo/mechanism.ts'
import {RULES_MAX, TraceControl} from '../../../../src/disk/tracer/control.ts'
import {withWriteTracking} from '../../../../src/engines/write-tracking.ts'
import {UNAVAILABLE} from '../../../disk/power-loss/undo/machine.ts'
import {READY, scripted} from '../../../helpers/scripted-node.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const PROGRAM = `
fs.writeFileSync('node1/manifest', 'new')
${READY}
const log = fs.openSync('node1/1.log', 'a')
setInterval(() => { fs.writeSync(log, 'ab'); fs.fdatasyncSync(log) }, 5)`
/** It makes no call at which the tracer stops by itself, unless the result of its reads changes. */
const READER = `
${READY}
const manifest = fs.openSync('node1/manifest', 'r')
let last
function report(result) {
  if (result !== last) fs.appendFileSync('node1/results', result + ' ')
  last = result
}
setInterval(() => {
  try { report(fs.readSync(manifest, Buffer.alloc(9), 0, 9, 0)) } catch (error) { report(error.code) }
}, 5)`
const SOON = {timeout: 30_000}
const by = {name: 'the test', pid: process.pid}

describe.for(['preload', 'ptrace'] as const)('an external broker under %s', mechanism => {
  const test = it.skipIf(UNAVAILABLE[mechanism])

  /** `script` runs the program as "$@". */
  function broker(script = 'exec "$@"', isTraced = false, program = PROGRAM) {
    const dir = tempDir()
    mkdirSync(join(dir, 'node1'))
    writeFileSync(join(dir, 'node1/manifest'), 'old')
    vi.stubEnv(WRITE_TRACKING, mechanism)
    const args = ['-c', script, 'sh', process.execPath, join(dir, 'program.mjs')]
    const node = scripted(dir, program, {
      isTracked: true,
      isTraced,
      launch: config => withWriteTracking(config, {command: '/bin/sh', args, env: {}, guarded: false, launcher: true}),
    })
    const journal = new Journal(dir)
    const list = new FaultList(dir, journal, {expired: () => undefined, changed: () => undefined})
    const inside = new InsideFaults(list, () => node)
    onTestFinished(async () => {
      await node.end('kill', 'the test')
      list.end('the test is over')
    })
    const kill = async (point: string, waitMs = 20_000): Promise<Fact[]> => {
      const facts: Fact[] = []
      await killAt([node], point, waitMs, by, {
        journal,
        group: '',
        report: fact => facts.push(fact),
        signal: new AbortController().signal,
        start: (nodes, how) => nodes.map(n => n.start(how)),
      })
      return facts
    }
    const disk = (trouble: DiskFaults) => inside.begin([node], {do: 'disk', who: {nodes: [1]}, trouble}, by)
    return {node, list, inside, kill, disk, read: (name: string) => readFileSync(join(dir, 'node1', name), 'utf8')}
  }

  test('ends as a whole when a rule of the crash search kills one of its processes', async () => {
    const {node} = broker('"$@"; sleep 600', true)
    await node.start()
    new TraceControl(node.config.unsyncedDir as string).setRule(RULES_MAX - 1, {action: 'kill-after', kinds: ['write']})
    await node.exited
    expect([node.detail, node.failure?.crashed]).toEqual(['SIGKILL', undefined])
  })

  test.for(['"$@"; exit 3', '"$@"; sleep 600'])('crashes in its recovery under the wrapper %s', async script => {
    const {node, kill, read} = broker(script)
    expect(await kill('after:truncate:manifest')).toMatchObject([{operation: 'after open(O_TRUNC) manifest'}])
    expect([node.state, read('manifest')]).toEqual(['killed', ''])
  })

  test('a point that is not reached is disarmed, and a held fsync lasts until it is healed', async () => {
    const {node, list, inside, kill, disk, read} = broker()
    await expect(kill('before:fsync:*.log:1000000', 10)).rejects.toMatchObject({code: 'CHRONIK_NOT_REACHED'})
    await disk({hold: 'sync', file: '*.log'})
    await expect.poll(() => list.all(), SOON).toMatchObject([{state: 'in force', fired: 1}])
    const held = read('1.log')
    const dying = kill('before:write:*.log:2')
    await inside.heal(list.all()[0], 'disk')
    await dying
    expect([node.state, read('1.log')]).toEqual(['killed', `${held}ab`])
  })

  test('the reads of a running node fail until the fault is healed, and only those of the matching files', async () => {
    const {node, list, inside, disk, read} = broker(undefined, false, READER)
    await node.start()
    await expect.poll(() => read('results'), SOON).toBe('3 ')
    await disk({eio: {on: 'read'}, file: 'manifest'})
    await expect.poll(() => read('results'), SOON).toBe('3 EIO ')
    await inside.heal(list.all()[0], 'disk')
    await expect.poll(() => read('results'), SOON).toBe('3 EIO 3 ')
    await disk({eio: {on: 'read'}, file: '*.log'})
    await disk({eio: {on: 'read', times: 1}})
    await expect.poll(() => read('results'), SOON).toBe('3 EIO 3 EIO 3 ')
    inside.refresh()
    expect(list.all().map(({fired}) => fired)).toEqual([0, 1])
  })

  test('an exit is attributed to an injected error, and the fault ends with the process', async () => {
    const {node, kill, disk} = broker()
    await node.start()
    await disk({eio: {on: 'sync'}})
    await node.exited
    expect([node.state, node.failure?.diskError]).toEqual(['CRASHED', expect.stringMatching(/fdatasync 1\.log.*EIO/)])
    expect(await kill('after:fsync:*.log:3')).toMatchObject([{wasStarted: true}])
    await node.start()
    if (node.id) process.kill(node.id.pid, 'SIGKILL')
    await node.exited
    expect([node.state, node.failure?.diskError]).toEqual(['CRASHED', undefined])
  })
})
