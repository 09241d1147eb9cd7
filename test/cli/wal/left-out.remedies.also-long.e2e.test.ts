// `wal verify` reads what the broker would read, or names what it left out.

import {execFileSync} from 'node:child_process'
import {chmodSync, cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync} from 'node:fs'
import {dirname, join, relative} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, it} from 'vitest'
import {EXIT} from '../../../src/base/errors.ts'
import {NOT_READ} from '../../../src/engines/disk/left-out.ts'
import {find, flip, moveBehindLink} from '../../engines/remedies/files.ts'
import {assumeNoUsers} from '../../engines/remedies/no-users.ts'
import {verified} from '../../engines/remedies/printed.ts'
import {NODE, unpack} from '../../engines/remedies/recorded.ts'
import {isRoot, NOBODY} from '../../engines/remedies/shell.ts'
import {listing, SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {Home} from '../../helpers/chronik.ts'
import {sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

assumeNoUsers()

const home = new Home()
beforeAll(() => chmodSync(home.dir, 0o755))
afterAll(() => home.remove())

/** For each broker, a file of a log. */
const LOGS = {
  etcd: /0{16}\.wal$/,
  NATS: /orders\/msgs\/1\.blk$/,
  Kafka: /orders-0\/0{20}\.log$/,
  RabbitMQ: /quorum\/.*\.segment$/,
  embedded: /wal_0_0\.log$/,
}

function writeEmbedded(dir: string): void {
  const segment = join(dir, 'wal/__meta/__raft_metadata/0/wal_0_0.log')
  mkdirSync(dirname(segment), {recursive: true})
  writeFileSync(segment, new SegmentBuilder().head().entry(1).bytes())
  writeFileSync(join(dir, 'groups.log'), listing('__raft_metadata/0'))
}

/** Root may read any file. */
async function withoutRoot<T>(run: () => Promise<T>): Promise<T> {
  if (isRoot) process.seteuid?.(NOBODY)
  try {
    return await run()
  } finally {
    if (isRoot) process.seteuid?.(0)
  }
}

const BROKERS = sized({ci: ['NATS', 'embedded'], long: Object.keys(LOGS)})

describe.each(Object.entries(LOGS).filter(([broker]) => BROKERS.includes(broker)))('%s', (broker, pattern) => {
  let work: string
  let dir: string
  let log: string
  beforeEach(() => {
    work = tempDir(home.dir)
    dir = join(work, NODE)
    if (broker === 'embedded') writeEmbedded(dir)
    else unpack({broker, size: 1}, work)
    execFileSync('chmod', ['-R', 'a+rX', work])
    log = find(dir, pattern)[0]
  })

  const having = (files: Array<{file: string; verdict: string}>, verdict: string): string[] =>
    files.filter(file => file.verdict === verdict).map(({file}) => file)

  it('finds the same behind a link to the file, or to any directory above it', async () => {
    flip(log, 30)
    const rows = async (): Promise<string[]> => {
      const {files} = await verified(dir)
      const ofFiles = files.filter(({verdict}) => broker !== 'embedded' || verdict !== 'WARNING')
      return ofFiles.map(({file, verdict}) => `${verdict} ${relative(dir, file)}`)
    }
    const expected = await rows()
    for (let path = log, n = 0; path !== dir; path = dirname(path), n++) {
      moveBehindLink(path, join(work, `disk${n}`))
      expect(await rows(), path).toEqual(expected)
    }
  })

  it.each<[string, (path: string) => unknown]>([
    ['a link that leads nowhere', path => symlinkSync('absent', path)],
    ['a link to its own directory', path => symlinkSync('.', path)],
    ['a FIFO', path => execFileSync('mkfifo', [path])],
  ])('names %s in place of the file, and changes nothing', async (_, create) => {
    cpSync(log, log.replace(/0(\.log)$/, '1$1').replace(/\.(wal|blk|segment)$/, '.tmp'))
    rmSync(log)
    create(log)
    const {code, files} = await verified(dir)
    expect(code).not.toBe(EXIT.ok)
    expect(having(files, 'UNREADABLE')).toEqual([log])
    expect(files[0].nextSteps?.filter(({commands}) => commands) ?? []).toEqual([])
  })

  it('does not pass without the right to read the file, or any directory above it', async () => {
    expect((await verified(dir)).code).toBe(EXIT.ok)
    for (let path = log; path !== dir; path = dirname(path)) {
      chmodSync(path, 0)
      // An error that names the path ends the command.
      const said = await withoutRoot(() => verified(dir)).then(
        ({code, files}) => (code === EXIT.ok ? 'nothing' : JSON.stringify(files)),
        error => `${error.message}`,
      )
      chmodSync(path, 0o755)
      expect(said).toContain(path)
    }
  })

  if (broker !== 'embedded')
    it('lists a file that it does not know', async () => {
      // Kafka loads neither other names nor subdirectories of a partition.
      const unknown = join(dirname(log), broker === 'Kafka' ? 'format' : 'new/format')
      mkdirSync(dirname(unknown), {recursive: true})
      writeFileSync(unknown, 'data')
      expect(having((await verified(dir)).files, broker === 'Kafka' ? 'IGNORED' : 'NOT CHECKED')).toContain(unknown)
    })

  it('reads a linked node in a folder once, and names a missing one', async () => {
    const {files: expected} = await verified(dir)
    const folder = join(work, 'volumes')
    mkdirSync(folder)
    for (const name of ['host1', 'latest']) symlinkSync(dir, join(folder, name))
    symlinkSync('absent', join(folder, 'host2'))
    const {code, files} = await verified(folder)
    expect([code, files.length]).toEqual([EXIT.environment, expected.length + 1])
    expect(having(files, 'UNREADABLE')).toEqual([join(folder, 'host2')])
  })
})

it.each(['etcd', 'NATS', 'RabbitMQ'])('knows every file of %s after a crash and after a clean stop', async broker => {
  const work = tempDir(home.dir)
  unpack({broker, size: 3}, work)
  for (const dir of [NODE, 'older']) {
    const {files} = await verified(join(work, dir))
    expect(files.filter(({summary}) => summary === NOT_READ)).toEqual([])
  }
})
