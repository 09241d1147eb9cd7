import {existsSync, mkdirSync} from 'node:fs'
import {afterEach, beforeEach} from 'vitest'
import type {GroupState} from '../../../../src/base/contracts/node-state.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {type RepairContext, repairNode} from '../../../../src/cluster/supervisor/repair/repair.ts'
import {embedded} from '../../../../src/engines/built-in.ts'
import {Folder, listing, SegmentBuilder} from '../../../engines/wal/fixtures.ts'
import {scriptedConfig} from '../../../helpers/scripted-node.ts'
import {disk} from './failing-fs.ts'

export const GROUP = '__raft_metadata/0'
export const DIR = 'node2/wal/__meta/__raft_metadata/0'
export const BY = {name: 'chronik repair', pid: 7}

export let folder: Folder
beforeEach(() => {
  folder = new Folder()
  const segment = new SegmentBuilder().head().entry(1).entry(1).entry(1)
  const bytes = segment.bytes()
  bytes[700] ^= 1
  folder.write(`${DIR}/wal_0_0.log`, bytes)
  folder.write('node2/groups.log', listing(GROUP))
  mkdirSync(folder.path('node1'))
})
afterEach(() => {
  Object.assign(disk, {callsLeft: 0, isFull: false})
})

export type Said = Partial<GroupState> | undefined

/** Nodes of which each says of the group what the test wants. */
export function world(
  said: Record<number, Said>,
  after: Said = {synced: 9, term: 4},
): RepairContext & {calls: string[]} {
  const calls: string[] = []
  const handle = (node: number): NodeHandle => {
    const n = {
      config: {...scriptedConfig(folder.dir), node, dataDir: folder.path(`node${node}`)},
      running: said[node] !== undefined || node === 2,
      state: 'killed',
      live: {groups: [], refused: node === 2 ? [{group: GROUP, file: 'wal_0_0.log', at: 0, why: ''}] : []},
      group: () => after,
      ask: async () => {
        const state = node === 2 ? after : said[node]
        return {node, ...(state ? {live: {groups: [{group: GROUP, voters: [1, 2, 3], ...state}]}} : {})}
      },
    }
    return n as unknown as NodeHandle
  }
  return {
    dir: folder.dir,
    journal: new Journal(folder.dir),
    nodes: [1, 2, 3].map(handle),
    metadataGroup: GROUP,
    files: embedded.repair!({dir: folder.dir, options: {}}),
    stop: async n => {
      calls.push('stop')
      ;(n as unknown as {running: boolean}).running = false
    },
    start: async n => {
      calls.push(`start ${existsSync(folder.path(`${DIR}/rebuild.json`))}`)
      ;(n as unknown as {running: boolean}).running = true
    },
    leaderWithinMs: 0,
    caughtUpWithinMs: 0,
    calls,
  }
}
export const leader: Said = {role: 'leader', serving: true, term: 4, lastIndex: 9}
export const follower: Said = {role: 'follower', term: 4, lastIndex: 8}

/** n2 is down; each other node holds these groups with it. */
export function others(groups: string[], topics = ['orders'], silent?: number): RepairContext & {calls: string[]} {
  const w = world({1: follower, 3: leader})
  for (const n of w.nodes as unknown as Array<Record<string, unknown> & {config: {node: number}}>) {
    const {node} = n.config
    if (node === 2) n.running = false
    const live = {
      groups: groups.map(group => ({group, voters: [1, 2, 3], ...(node === 3 ? leader : follower)})),
      topics: topics.map(name => ({name})),
    }
    const rebuilt = groups.map(group => ({group, synced: 9}))
    if (node !== 2) n.group = (name: string) => live.groups.find(({group}) => group === name)
    n.ask = async () => ({node, live: node === 2 ? {groups: rebuilt} : node === silent ? undefined : live})
  }
  return w
}

export {repairNode as repair}
