import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {hasPseudoTerminal} from '../../helpers/pseudo-terminal.ts'
import {dashboard, home, journalHas, left, shows} from './dashboard.setup.ts'

const status = async () => JSON.parse((await home.ok('cluster', 'status', '--json')).stdout)

describe('dashboard', {timeout: 120_000}, () => {
  it('without a terminal: refused, exit 2', async () => {
    const done = await home.run(['dashboard'])
    expect(done).toMatchObject({code: 2, stdout: ''})
    expect(done.stderr.replaceAll('npx chronik', 'chronik')).toBe(
      'The dashboard needs a terminal. Try: chronik status --watch\n',
    )
    expect((await home.run(['dash'])).code).toBe(2)
  })

  it('in a pseudo-terminal: load runs, L kills the leader, another leads, every acknowledged write is read back, q restores the terminal', async ({
    skip,
  }) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const before = await status()
    const terminal = dashboard()
    await shows(terminal, `n${before.leader} leads, term ${before.leaderTerm}`)
    terminal.type('b')
    await shows(terminal, /acked [1-9]/)
    await shows(terminal, /group load\/\d/)
    // Go back from the partition that gets the writes to the metadata log, whose leader `status` reports.
    const [, partition] = /group load\/(\d)/.exec(terminal.output) ?? []
    terminal.type(`${'G'.repeat(Number(partition) + 1)}L`)
    await shows(terminal, 'KILLED by you')
    await shows(terminal, /n\d leads term \d+ after \d+ ms/)
    const after = await status()
    expect(after.leaderTerm).toBeGreaterThan(before.leaderTerm)
    expect(after.leader).not.toBe(before.leader)
    await shows(terminal, `n${after.leader} leads, term ${after.leaderTerm}`)
    const killed = await journalHas(/kill SIGKILL/)
    expect(killed.text).toMatch(new RegExp(`by dashboard \\(pid ${terminal.pid}\\)$`))
    expect((await journalHas(/writes blocked/)).data?.stoodMs).toBeGreaterThan(0)
    await journalHas(/^all [\d,]+ writes acknowledged before the kill read back/)
    terminal.type('q')
    await left(terminal)
    // Its load ended with it, and accounted for all that it wrote.
    expect(terminal.output).toMatch(/[\d,]+ acknowledged, [\d,]+ read back, 0 missing/)
    await journalHas(/^ended: .* 0 missing/)
    expect((await status()).health).toBe('DEGRADED')
    await home.ok('start')
  })

  it('F injects a fault, and S saves it with the role that the node had before', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const terminal = dashboard()
    await shows(terminal, 'HEALTHY')
    terminal.type('Fpause\r--leader\r')
    await shows(terminal, /n\d[^\n]* paused/)
    await home.ok('resume')
    terminal.type('S')
    await shows(terminal, /session-\d+\.ts/)
    const [file] = /session-\d+\.ts/.exec(terminal.output) ?? ['']
    const source = readFileSync(join(home.dir, file), 'utf8')
    expect(source).toContain("'pause', who: 'leader'")
    expect(source).not.toContain("who: 'follower'")
    terminal.type('q')
    await left(terminal)
  })

  it('Ctrl-C, SIGTERM and SIGHUP leave it as q does', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    for (const how of ['ctrl-c', 'SIGTERM', 'SIGHUP'] as const) {
      const terminal = dashboard()
      await shows(terminal, 'HEALTHY')
      if (how === 'ctrl-c') terminal.type('\u0003')
      else process.kill(terminal.pid, how)
      await left(terminal)
    }
    expect((await status()).health).toBe('HEALTHY')
  })

  it('a terminal that is too small is told so, and q leaves', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const terminal = dashboard(48, 9)
    await shows(terminal, 'Needs at least 60x12; this terminal is 48x9.')
    terminal.type('q')
    await left(terminal)
  })

  it('load can say that writes are missing: a broker that drops its newest entries at a restart', async () => {
    const here = ['-c', 'planted']
    await home.ok('cluster', 'up', ...here, '--new-ports', '--plant', 'drop-newest-entries')
    const load = home.start(['load', '--rate', '100/s', ...here])
    await journalHas(/^\d+\/s acked [1-9]\d\d /, 'planted')
    await home.ok('kill', '--all', ...here)
    await home.ok('start', ...here)
    const said = await journalHas(/are MISSING/, 'planted')
    expect(said.text).toMatch(/^[\d,]+ of [\d,]+ writes acknowledged before the faults are MISSING: load\/\d@\d+ load-/)
    expect(said.data?.missing).toBeGreaterThan(0)
    load.kill('SIGINT')
    load.kill('SIGINT')
    await new Promise(resolve => load.once('close', resolve))
  })
})
