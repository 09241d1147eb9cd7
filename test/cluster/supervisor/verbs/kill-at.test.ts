import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {Fact} from '../../../../src/base/contracts/fact.ts'
import type {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {killAt, waitWhen} from '../../../../src/cluster/supervisor/verbs/kill-at.ts'
import {READY, scripted} from '../../../helpers/scripted-node.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let dir: string
let handle: NodeHandle | undefined
let journal: string[]
let facts: Fact[]

beforeEach(() => {
  dir = tempDir()
  journal = []
  facts = []
})
afterEach(async () => {
  if (handle?.running) {
    handle.signal('SIGKILL', 'killed', 'the test')
    await handle.exited
  }
  handle = undefined
})

const by = {name: 'the test', pid: process.pid}

function kill(program: string, waitMs = 20_000) {
  handle = scripted(dir, program)
  return killAt([handle], 'metadata-wal.truncate.before', waitMs, by, {
    journal: {
      add: (_kind: string, line: string) => {
        journal.push(line)
        return {number: journal.length}
      },
    } as unknown as Journal,
    group: '__raft_metadata/0',
    report: fact => facts.push(fact),
    signal: new AbortController().signal,
    start: (nodes, how) => nodes.map(n => n.start(how)),
  })
}

/** Ends as a node does that reaches the point it was given. */
const DIES = `const {dieAt} = JSON.parse(fs.readFileSync(process.argv[2], 'utf8'))
if (dieAt === 'metadata-wal.truncate.before') process.kill(process.pid, 'SIGKILL')`

describe('kill --at of a node that is down', () => {
  it('starts it with the point armed from its first call on: it dies in its recovery, before it is ready', async () => {
    const did = await kill(DIES)
    expect(did).toEqual([expect.objectContaining({node: 1, effect: 'killed', event: 1})])
    const point = 'metadata-wal.truncate.before'
    expect(facts).toEqual([{fact: 'died at point', node: 1, point, afterMs: expect.any(Number), wasStarted: true}])
    expect(journal[0]).toContain(point)
    expect([handle?.state, handle?.detail]).toEqual(['killed', expect.stringContaining(point)])
  })

  it('once it is ready, too', async () => {
    expect((await kill(`${READY}\nsetTimeout(() => { ${DIES} }, 50)`))[0].effect).toBe('killed')
  })

  it('a node that ends otherwise has not reached the point: it CRASHED, and that is said', async () => {
    await expect(kill('process.exit(70)')).rejects.toMatchObject({
      code: 'CHRONIK_NODE_FAILED',
      message: expect.stringMatching(/n1 CRASHED.*70.*metadata-wal\.truncate\.before/),
    })
    expect(handle?.state).toBe('CRASHED')
  })

  it('not reached in time: it is up, and an end that comes later is its own', async () => {
    await expect(kill(READY, 50)).rejects.toMatchObject({code: 'CHRONIK_NOT_REACHED'})
    expect(handle?.running).toBe(true)
    if (handle?.id) process.kill(handle.id.pid, 'SIGKILL')
    await handle?.exited
    expect(handle?.state).toBe('CRASHED')
  })
})

describe('kill --when', () => {
  it('kills nobody any more when who asked for it is gone', async () => {
    const leader = {config: {node: 1}, running: true, paused: false, group: () => ({role: 'leader'})}
    const o = {
      group: '__raft_metadata/0',
      nodes: () => [leader as unknown as NodeHandle],
      until: async <T>(fact: () => T | undefined) => fact(),
    }
    expect(await waitWhen('role=leader', 50, {...o, signal: new AbortController().signal})).toEqual([1])
    await expect(waitWhen('role=leader', 50, {...o, signal: AbortSignal.abort()})).rejects.toMatchObject({
      code: 'CHRONIK_NOT_REACHED',
    })
  })
})
