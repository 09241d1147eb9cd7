import {describe, expect, it} from 'vitest'
import {until} from '../../helpers/nodes.ts'
import {hasPseudoTerminal} from '../../helpers/pseudo-terminal.ts'
import {dashboard, home, journalHas, left, shows} from './dashboard.setup.ts'

describe('dashboard', {timeout: 120_000}, () => {
  it("an isolated leader's tail is marked where wal diff finds it, and replaced after healing", async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const terminal = dashboard()
    await shows(terminal, 'HEALTHY')
    terminal.type('db')
    await shows(terminal, /acked [1-9]/)
    terminal.type('g')
    await shows(terminal, 'Replica logs ── load/0')
    // On a busy machine, the leader may step down before a write reaches it.
    const at = await until(
      async () => {
        await home.ok('heal')
        await home.ok('partition', '--leader', '-t', 'load')
        const pairs = await until(
          async () => {
            const {stdout} = await home.run(['wal', 'diff', '-t', 'load', '--json'])
            const found = stdout
              .trim()
              .split('\n')
              .map(line => JSON.parse(line))
            return found.some(({left, right}) => Math.abs(left.lastIndex - right.lastIndex) > 10) ? found : undefined
          },
          {what: 'the majority continues', withinMs: 30_000},
        )
        return pairs.find(({verdict}) => verdict === 'tail')?.at
      },
      {what: 'a diverged tail', withinMs: 90_000},
    )
    await shows(terminal, `diverges at ${at}`)
    expect((await home.ok('wal', 'diff', '-t', 'load')).stdout).toMatch(new RegExp(`\\d!.* at ${at}`))
    terminal.type('H')
    await shows(terminal, `replaced at ${at}`)
    terminal.type('q')
    await left(terminal)
  })

  it('as npm start shows it: leaving asks, d stops the cluster', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    await home.ok('cluster', 'up', '-c', 'asked', '--new-ports')
    const terminal = dashboard(80, 24, '-c', 'asked', '--from-start')
    await shows(terminal, /acked [1-9]/)
    terminal.type('q')
    await shows(terminal, 'Enter keep it running')
    terminal.type('d')
    await terminal.ended
    expect(terminal.output).toContain('n1 n2 n3 stopped; asked is down; its data and ports are kept')
    await journalHas(/^ended: .* 0 missing/, 'asked')
  })
})
