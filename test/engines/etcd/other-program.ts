// Damages the files that `other-program/main.go` writes for 46 commands. Its snapshots are at 20 and 40.
import {readdirSync, rmSync, truncateSync} from 'node:fs'
import {join} from 'node:path'
import type {DiskEntry, DiskProblem, NextStart} from '../../../src/engines/api.ts'
import {readDataDirectory} from '../../../src/engines/etcd/disk/index.ts'
import {entriesIn, flip, zero} from '../../helpers/disk-files.ts'

export const entriesOf = (dir: string) => entriesIn(readDataDirectory(dir))

const entry = (dir: string, index: number) => entriesOf(dir).findLast(one => one.index === index) as Required<DiskEntry>
const snapshots = (dir: string) =>
  readdirSync(join(dir, 'raftexample-10-snap')).map(name => join(dir, 'raftexample-10-snap', name))

type Case = [
  name: string,
  problem: DiskProblem['problem'] | undefined,
  action: NextStart['action'],
  (dir: string) => void,
]

// biome-ignore format: a table
export const DAMAGE: Case[] = [
  ['none', undefined, 'none', () => {}],
  ['the oldest segment has been purged', undefined, 'none', dir => rmSync(entry(dir, 1).file)],
  ['the last entry is cut off', 'torn', 'truncates', dir => truncateSync(entry(dir, 46).file, entry(dir, 46).at + 100)],
  ['the last entry ends in zeros', 'torn', 'truncates', dir => zero(entry(dir, 46).file, entry(dir, 46).at + 16, 5_120)],
  ['an entry has changed', 'corrupt', 'refuses-to-start', dir => flip(entry(dir, 42).file, entry(dir, 42).at + 100)],
  ['the newest snapshot has changed', 'corrupt', 'repairs', dir => flip(snapshots(dir)[1], 12)],
  ['the snapshots and the oldest segment are missing', 'corrupt', 'refuses-to-start', dir => {
    for (const file of [...snapshots(dir), entry(dir, 1).file]) rmSync(file)
  }],
]
