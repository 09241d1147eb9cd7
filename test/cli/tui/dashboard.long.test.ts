import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect} from 'vitest'
import {until} from '../../helpers/nodes.ts'
import {hasPseudoTerminal} from '../../helpers/pseudo-terminal.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {dashboard, home, isCleanEnd, journalHas, left, shows, status} from './dashboard.setup.ts'

const slow = sampledTests()

describe('dashboard', {timeout: 120_000}, () => {
  slow("an isolated leader's tail is marked where wal diff finds it, and replaced after healing", async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const terminal = dashboard()
    await shows(terminal, 'HEALTHY')
    terminal.type('db')
    await shows(terminal, /acked [1-9]/)
    terminal.type('g')
    await shows(terminal, '── load/0')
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
    await shows(terminal, new RegExp(`diverges\\D+${at}\\b`))
    expect((await home.ok('wal', 'diff', '-t', 'load')).stdout).toMatch(new RegExp(`\\d!.* at ${at}`))
    terminal.type('H')
    await shows(terminal, new RegExp(`replaced\\D+${at}\\b`))
    terminal.type('q')
    await left(terminal)
  })

  slow('as npm start shows it: leaving asks, d stops the cluster', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    await home.ok('cluster', 'up', '-c', 'asked', '--new-ports')
    const terminal = dashboard(80, 24, '-c', 'asked', '--from-start')
    await shows(terminal, /acked [1-9]/)
    terminal.type('q')
    await shows(terminal, /Enter .* d /)
    terminal.type('d')
    await terminal.ended
    const listed = (await home.ok('cluster', 'ls', '--json')).stdout
      .split('\n')
      .flatMap(line => (line ? JSON.parse(line) : []))
    expect(listed).toContainEqual(expect.objectContaining({name: 'asked', state: 'stopped'}))
    await journalHas(isCleanEnd, 'asked')
  })

  slow('F injects a fault, and S saves it with the role that the node had before', async ({skip}) => {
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

  slow('Ctrl-C, SIGTERM and SIGHUP leave it as q does', async ({skip}) => {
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

  slow('a terminal that is too small is told so, and q leaves', async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    const terminal = dashboard(48, 9)
    await shows(terminal, /60x12.*48x9/)
    terminal.type('q')
    await left(terminal)
  })

  slow('load can say that writes are missing: a broker that drops its newest entries at a restart', async () => {
    const here = ['-c', 'planted']
    await home.ok('cluster', 'up', ...here, '--new-ports', '--plant', 'drop-newest-entries')
    const load = home.start(['load', '--rate', '100/s', ...here])
    await journalHas(({data}) => Number(data?.acked) >= 100, 'planted')
    await home.ok('kill', '--all', ...here)
    await home.ok('start', ...here)
    const said = await journalHas(({data}) => data?.after && 'missing' in data, 'planted')
    expect(said.text).toMatch(/MISSING.*load\/\d@\d+ load-/)
    expect(said.data?.missing).toBeGreaterThan(0)
    load.kill('SIGINT')
    load.kill('SIGINT')
    await new Promise(resolve => load.once('close', resolve))
  })
})
