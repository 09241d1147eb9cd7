import {describe, expect, it} from 'vitest'
import {until} from '../../helpers/nodes.ts'
import {hasPseudoTerminal} from '../../helpers/pseudo-terminal.ts'
import {dashboard, isCleanEnd, journalHas, left, shows, status} from './dashboard.setup.ts'

const leaderRow = ({leader, leaderTerm}: {leader: number; leaderTerm: number}): RegExp =>
  new RegExp(`n${leader} [^\\n]*LEADER +${leaderTerm}\\b`)

/** The status once a node leads that is not `former`. */
const statusWithLeader = (former?: number) =>
  until(
    async () => {
      const now = await status()
      return now.leader && now.leader !== former ? now : undefined
    },
    {what: 'a leader', withinMs: 30_000},
  )

describe('dashboard', {timeout: 120_000}, () => {
  it('in a pseudo-terminal: load runs, L kills the leader, another leads, every acknowledged write is read back, q restores the terminal', async ({
    skip,
  }) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const terminal = dashboard()
    await shows(terminal, 'LEADER')
    await shows(terminal, leaderRow(await statusWithLeader()))
    terminal.type('b')
    await shows(terminal, /acked [1-9]/)
    await shows(terminal, /group load\/\d/)
    // Go back from the partition that gets the writes to the metadata log, whose leader `status` reports.
    const [, partition] = /group load\/(\d)/.exec(terminal.output) ?? []
    // On a busy machine, the start of the load can cause an election.
    const before = await statusWithLeader()
    terminal.type(`${'G'.repeat(Number(partition) + 1)}L`)
    await shows(terminal, 'KILLED')
    const after = await statusWithLeader(before.leader)
    expect(after.leaderTerm).toBeGreaterThan(before.leaderTerm)
    await shows(terminal, leaderRow(after))
    const killed = await journalHas(({kind, data}) => kind === 'fault' && data?.action === 'kill')
    expect(killed).toMatchObject({node: before.leader, text: expect.stringContaining(`${terminal.pid}`)})
    expect((await journalHas(({data}) => data && 'stoodMs' in data)).data?.stoodMs).toBeGreaterThan(0)
    expect((await journalHas(({data}) => data?.after && 'missing' in data)).data?.missing).toBe(0)
    terminal.type('q')
    await left(terminal)
    // Its load ended with it, and accounted for all that it wrote.
    await journalHas(isCleanEnd)
    expect((await statusWithLeader()).health).toBe('DEGRADED')
  })
})
