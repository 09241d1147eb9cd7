import {existsSync, mkdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {describeFact} from '../../../../src/base/contracts/describe-facts.ts'
import {describeRemoved, removedBy} from '../../../../src/base/contracts/power-loss.ts'
import {NodeDisk} from '../../../../src/broker/io/node/disk.ts'
import {LossyDisk} from '../../../../src/broker/io/node/lossy-disk.ts'
import {losePower, mustBeLossy, requireModel} from '../../../../src/cluster/supervisor/faults/power-loss.ts'
import type {ClusterSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {embedded} from '../../../../src/engines/built-in.ts'
import {withNames} from '../../../helpers/described.ts'
import {scriptedConfig} from '../../../helpers/scripted-node.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const BY = {name: 'chronik kill', pid: 7}
let dir: string
beforeEach(() => {
  dir = tempDir()
})

function handle(node: number, running = false): NodeHandle {
  const dataDir = join(dir, `node${node}`)
  mkdirSync(dataDir)
  const config = {...scriptedConfig(dir), node, dataDir, unsyncedDir: `${dataDir}.unsynced`}
  const losePower: NodeHandle['losePower'] = options => embedded.losePower!(config, options, {dir, options: {}})
  return {config, running, incarnation: 'a1', losePower} as NodeHandle
}

async function written(n: NodeHandle, sync: boolean): Promise<void> {
  const {dataDir, unsyncedDir = ''} = n.config
  const disk = new LossyDisk(new NodeDisk(dataDir), dataDir, unsyncedDir)
  const file = await disk.open('a.log', 'create')
  await file.append([new Uint8Array(2_000).fill(1)])
  if (!sync) return
  await file.sync()
  await disk.syncDir('.')
}

describe('kill --power-loss', () => {
  it('power loss: all that was not synced goes when it is asked for, whatever is drawn', async () => {
    const journal = new Journal(dir)
    for (let node = 1; node <= 12; node++) {
      const bad = handle(node)
      await written(bad, false)
      expect(losePower([bad], {seed: String(node), all: true}, BY, {journal})).toMatchObject([
        {
          node,
          drawnBy: 'all',
          unsyncedBytes: 2_000,
          unsyncedNames: 1,
          lost: expect.arrayContaining([expect.objectContaining({path: 'a.log', what: 'name'})]),
        },
      ])
      expect(existsSync(join(bad.config.dataDir, 'a.log'))).toBe(false)
    }
  })

  it('power loss: says and journals which bytes of which files went, and when none could', async () => {
    const [bad, good, running] = [handle(1), handle(2), handle(3, true)]
    await written(bad, false)
    await written(good, true)
    const journal = new Journal(dir)
    // A seed under which n1 keeps the name and loses bytes.
    const facts = losePower([bad, good, running], {seed: '7', all: false}, BY, {journal})
    const left = readFileSync(join(bad.config.dataDir, 'a.log'))
    const gone = 2_000 - left.filter(b => b === 1).length
    expect(gone).toBeGreaterThan(0)
    expect(facts).toMatchObject([
      {node: 1, drawnBy: {seed: '7'}, lost: [{path: 'a.log', what: 'bytes', bytes: gone}]},
      {node: 2, lost: []},
    ])
    expect(facts.flatMap(describeFact)).toMatchInlineSnapshot(`
      [
        "n1 lost power (seed 7): 2,000 of 2,000 unsynced bytes, 0 of 1 unsynced directory entries",
        "  a.log@0  2,000 bytes lost",
        "n2 lost power: all writes were fsynced, nothing was lost",
      ]
    `)
    const events = journal.from(1)
    expect(events.map(e => [e.kind, e.node, e.data?.seed, e.data?.unsyncedBytes])).toEqual([
      ['fault', 1, '7', 2_000],
      ['fault', 2, '7', 0],
    ])
    expect(events[0].text).toContain(BY.name)
    // It happens once: what is left is what the disk holds.
    expect(losePower([bad], {seed: 'c', all: false}, BY, {journal})).toMatchObject([
      {node: 1, unsyncedBytes: 0, lost: []},
    ])
  })

  it('power loss: only an external broker can be restricted to ext4', () => {
    const embedded = {name: 'default'} as ClusterSpec
    expect(() => requireModel('ext4', embedded)).toThrow(expect.objectContaining({code: 'CHRONIK_NOT_APPLICABLE'}))
    requireModel('posix', embedded)
    requireModel('ext4', {...embedded, engine: 'nats'})
  })

  it('power loss: a step is possible on ext4 only if all its losses are', () => {
    const lost = [{path: 'log', what: 'bytes', bytes: 1}]
    const ext4 = removedBy(1, lost, {fileSystem: 'ext4'})
    const posix = removedBy(2, lost, {fileSystem: 'posix', notOnExt4: ['index']})
    expect(describeRemoved([ext4, ext4])).toMatchInlineSnapshot(
      `"2 power losses removed 2 bytes on n1, most in log; possible on ext4"`,
    )
    expect(withNames(describeRemoved([ext4, posix]), {FILE: 'index'})).toMatchInlineSnapshot(
      `"2 power losses removed 2 bytes on n1 n2, most in log; permitted by POSIX, but ext4 would differ in FILE"`,
    )
  })

  it('power loss: a cluster with plain disks has none, and says what has', () => {
    const spec = {name: 'default'} as ClusterSpec
    expect(() => mustBeLossy(spec)).toThrow(
      expect.objectContaining({exitCode: 5, next: 'chronik cluster up -c lossy --disk lossy'}),
    )
    mustBeLossy({...spec, disk: 'lossy'})
  })
})
