import {existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect} from 'vitest'
import type {Incident} from '../../../src/lab/schedule/model.ts'
import type {Report} from '../../../src/report/report.ts'
import {labSource} from '../../../src/run/explore/lab-source.ts'
import {Home, outcome, projectRoot} from '../../helpers/chronik.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'

const slow = sampledTests()

const PLANTED = ['--plant', 'ignore-hardstate', '-n', '1', '--seed', '1']
/** This broker drops its last records at every start, so each attempt of a shrink with a restart has the same symptom. */
const LOSSY = ['--engine', join(projectRoot, 'test/servers/http-log/engine.ts'), '--seed', '1']
const env = {HTTP_LOG_MODE: 'lossy'}

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

async function shrinkLatestRun() {
  const {code, stdout, stderr} = await home.run(['report', 'shrink', '--replays', '1', '--json'], {env})
  expect(code, stderr).toBe(0)
  return JSON.parse(stdout)
}

describe('explore', {timeout: 1_200_000}, () => {
  slow('writes a lab that fails with the bug and passes without it', async () => {
    const args = ['--faults', 'kill', '--runs', '1', '--shrink-for', '0s', '--replays', '1', '--json']
    const {code, stdout} = await home.run(['explore', ...PLANTED, ...args])
    const {findings} = JSON.parse(stdout)
    // A replay counts only if it has the same worst symptom, and whether this bug crashes the node depends on timing.
    expect({code, findings}).toMatchObject({code: 1, findings: [{replays: {total: 1}}]})
    expect(readdirSync(home.runs).filter(name => name !== 'latest')).toHaveLength(1 + findings[0].replays.failed)
    expect((await home.run(['verify', findings[0].lab, ...PLANTED, '--fail-fast'])).code).toBe(1)
    await home.ok('verify', findings[0].lab, '-n', '1')
  })

  slow('Ctrl-C keeps the finding, and report shrink continues with it', async () => {
    const child = home.start(['explore', ...LOSSY, '-j', '1', '--faults', 'kill', '--out', 'found'], {env})
    const ended = outcome(child)
    const files = (): string[] => (existsSync(join(home.dir, 'found')) ? readdirSync(join(home.dir, 'found')) : [])
    await expect.poll(files, {timeout: 300_000}).toHaveLength(2)
    child.kill('SIGINT')
    expect(await ended).toMatchObject({code: 1})
    expect(await shrinkLatestRun()).toMatchObject({faults: 1, replays: {failed: 1}})
  })

  slow('report shrink reduces a failed chaos run to one fault', async () => {
    expect((await home.run(['verify', 'chaos', ...LOSSY, '--rate', '50/s'], {env})).code).toBe(1)
    const summary = await shrinkLatestRun()
    expect(summary).toMatchObject({faults: 1, replays: {failed: 1}})
    // The run counts up to the fault after which a reader first sees the loss, so this number varies.
    expect(summary.originalFaults).toBeGreaterThan(1)
    expect((await home.run(summary.command.split(' ').slice(1), {env})).code).toBe(1)
  })

  slow('a failed fsync and a later power loss are a finding only if the node kept running', async () => {
    const incidents: Incident[] = [
      [{do: 'pause', who: 'all'}],
      [{do: 'disk', who: 'all', trouble: {eio: {on: 'sync', times: 1}}}],
      [{do: 'kill', who: 'all', powerLoss: true, losesAll: true}],
    ]
    writeFileSync(join(home.dir, 'eio.ts'), labSource('eio', {cluster: {nodes: 1}, incidents}, []))
    await home.ok('verify', './eio.ts')
    expect((await home.run(['verify', './eio.ts', '--plant', 'failed-sync-tried-again'])).code).toBe(1)
  })

  slow('lab new --from-events replays a session by roles', async () => {
    await home.ok('cluster', 'up')
    expect((await home.run(['lab', 'new', 'session', '--from-events'])).code).toBe(5)
    for (const command of ['pause --follower', 'kill --leader', 'heal --start']) await home.ok(...command.split(' '))
    await home.ok('cluster', 'down')
    await home.ok('lab', 'new', 'session', '--from-events')
    expect(readFileSync(join(home.dir, 'session.ts'), 'utf8')).toMatch(
      /'pause', who: 'follower'.*'kill', who: 'leader'/s,
    )
    const report: Report = JSON.parse((await home.ok('verify', './session.ts', '--json')).stdout)
    expect(report.steps[0].note).toMatch(/^pause n(\d), kill n(?!\1)\d$/)
  })
})
