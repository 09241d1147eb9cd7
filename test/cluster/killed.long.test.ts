import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {processesOf} from '../helpers/processes.ts'

describe('cluster up, killed at any moment', {timeout: 240_000}, () => {
  const home = new Home()

  afterAll(() => home.remove(), 60_000)

  it('a paused node outlives its supervisor, is told by doctor and ended by the next up', async () => {
    await home.ok('cluster', 'up', '--new-ports')
    await home.ok('pause', '2')
    const dir = join(home.clusters, 'default')
    const {pid} = JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8'))
    const paused = JSON.parse((await home.ok('status', '--json')).stdout).nodes[1].pid as number
    process.kill(pid, 'SIGKILL')
    await until(async () => (processesOf(dir).length === 1 ? true : undefined), {what: 'one left', withinMs: 15_000})
    const told = await home.run(['kill', '--leader'])
    expect([told.code, told.stderr]).toEqual([
      5,
      expect.stringMatching(
        /^default: its supervisor died at \d\d:\d\d:\d\d; nodes went down with it, data is kept\. Try: (npx )?chronik cluster up\n$/,
      ),
    ])
    const doctor = await home.ok('doctor')
    expect(doctor.stdout).toMatch(
      new RegExp(
        `^cluster default +note +its supervisor died, n2 \\(pid ${paused}\\) left running; faults that ended with it: f\\d+ pause n2 SIGSTOP pid ${paused}\\n +Try: (npx )?chronik cluster down$`,
        'm',
      ),
    )
    await home.ok('cluster', 'up')
    expect(processesOf(dir).map(p => p.pid)).not.toContain(paused)
    expect((await home.ok('events')).stdout).toContain(
      `n2 pid ${paused} was left by the previous supervisor: killed with SIGKILL`,
    )
    // `down` ends it as well.
    await home.ok('pause', '1')
    process.kill(JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8')).pid, 'SIGKILL')
    await until(async () => (processesOf(dir).length === 1 ? true : undefined), {what: 'one left', withinMs: 15_000})
    expect((await home.ok('cluster', 'down')).stdout).toMatch(/n1 \(pid \d+\) was still running: sent SIGKILL/)
    expect(processesOf(dir)).toEqual([])
  })
})
