import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {startTimeOf} from '../../src/cluster/supervisor/processes/process-id.ts'
import {outcome} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {suiteHostOf} from '../helpers/processes.ts'
import {home, resultsOf, run} from './app.setup.ts'

describe('programs on trial', {timeout: 400_000}, () => {
  it('a sound one passes without faults', async () => {
    const flags = '--input orders --output invoices --instances 1 --rate 100 --steps quiet --json'
    const done = await run([...flags.split(' '), '--', 'node', 'examples/sound.js'])
    expect(resultsOf(done)).toMatchObject({everyInputHasItsOutput: 'pass', noneTwice: 'pass', resumes: 'pass'})
    expect(done.code).toBe(0)
  })

  it('one that never connects is not judged, and has its words as they were typed', async () => {
    const program = ['node', '-e', 'console.log(process.argv.slice(1).join("+")); process.exit(7)', 'a', 'b', 'a']
    const done = await run(['--input', 'orders', '--steps', 'quiet', '--', ...program])
    expect(done.code).toBe(3)
    expect(done.stderr).toMatch(/\b7\b.* a\+b\+a/)
    expect(done.stdout).not.toContain('a+b+a')
  })

  it('kill -9 of all of chronik ends the program, too', async () => {
    const file = join(home.dir, 'pids')
    // Were it left, it would end by itself a minute later.
    const script = "fs.appendFileSync(process.argv[1], process.pid + ' '); setTimeout(() => {}, 60_000)"
    const program = ['node', '-e', script, file]
    const child = home.start(['verify', 'app', '--input', 'orders', '--output', 'invoices', '--', ...program])
    const ended = outcome(child)
    await until(async () => existsSync(file), {what: 'the program runs', withinMs: 60_000})
    process.kill(suiteHostOf(child), 'SIGKILL')
    child.kill('SIGKILL')
    await ended
    const pids = readFileSync(file, 'utf8').trim().split(' ').map(Number)
    await until(async () => pids.every(pid => startTimeOf(pid) === undefined), {
      what: 'the program is gone',
      withinMs: 15_000,
    })
  })
})
