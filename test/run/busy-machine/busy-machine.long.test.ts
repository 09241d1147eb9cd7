// A cluster starts, and no check fails, on a machine that has little CPU time for it.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {describeCpuShare} from '../../../src/base/units.ts'
import {type Report, verdictsOf} from '../../../src/report/report.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {type CpuShare, createCpuShare} from './cpu-share.ts'
import {inTurns} from './in-turns.ts'

const CHRONIK = join(projectRoot, 'bin/run.js')
const FIRST_CONSUMER = join(import.meta.dirname, 'first-consumer.mjs')
const UP = ['cluster', 'up', '--new-ports', '--json']
const [BUSY] = `${describeCpuShare(1, 1)}`.split(':')
/** Each cluster starts twice: new, and then from its files. */
const CLUSTERS = sized({long: 1, large: 3})

let home: Home
let share: CpuShare | undefined
beforeEach(() => {
  home = new Home()
  share = undefined
})
afterEach(async () => {
  await home.remove()
  await share?.remove()
})

/** Runs a Node.js program with the limited CPU time. */
async function runLimited(...words: string[]) {
  const options = {cwd: home.dir, env: home.env, extendEnv: false, all: true, reject: false} as const
  return execa(...share!.command(process.execPath, ...words), options)
}

async function expectStartAndFirstRead(group: string, ...consumerArgs: string[]): Promise<void> {
  const up = await runLimited(CHRONIK, ...UP)
  expect(up.exitCode, up.all).toBe(0)
  const consumer = await runLimited(FIRST_CONSUMER, JSON.parse(up.stdout).bootstrap.join(), group, ...consumerArgs)
  expect(consumer.exitCode, consumer.all).toBe(0)
}

/** A check may have no verdict if it says that the machine is busy. No check may fail. */
async function expectNoFalseFailure(): Promise<void> {
  const {exitCode, stdout, all} = await runLimited(
    CHRONIK,
    'verify',
    'recovery',
    '--json',
    ...sized({long: ['--brief'], large: []}),
  )
  if (exitCode === 0) return
  expect(exitCode, all).toBe(3)
  const report: Report = JSON.parse(stdout)
  const unknown = verdictsOf(report).filter(({result}) => result === 'unknown')
  expect(unknown, all).not.toEqual([])
  for (const {title, seen, because} of unknown) expect(`${title}: ${seen}: ${because}`).toContain(BUSY)
}

function nodePids(): number[] {
  try {
    const nodes: Array<{pid?: number}> = JSON.parse(readFileSync(join(home.clusters, 'default/processes.json'), 'utf8'))
    return nodes.flatMap(({pid}) => pid ?? [])
  } catch {
    // The supervisor has not written the file yet.
    return []
  }
}

for (const {name, cpus, loops, verifies} of sampled([
  // With a quarter of a CPU, the suite takes several minutes.
  {name: 'a quarter of a CPU', cpus: 0.25, loops: 0, verifies: sized({long: 0, large: 2})},
  {name: 'one CPU, 16 busy loops beside it', cpus: 1, loops: 16, verifies: sized({long: 1, large: 2})},
]))
  it(`a cluster starts and gives no false failure with ${name}`, async ({skip}) => {
    share = createCpuShare(cpus)
    if (!share) return skip('needs the right to limit a control group of Linux')
    share.startBusyLoops(loops)
    for (let n = 0; n < CLUSTERS; n++) {
      await expectStartAndFirstRead('first', 'write')
      await home.ok('cluster', 'down')
      await expectStartAndFirstRead('second')
      await home.ok('cluster', 'purge', '--yes')
    }
    for (let n = 0; n < verifies; n++) await expectNoFalseFailure()
  })

it('a cluster starts and gives no false failure with its nodes in turns of 60 ms', async () => {
  for (let n = 0; n < CLUSTERS; n++) {
    await inTurns(nodePids, () => home.ok(...UP))
    await home.ok('cluster', 'down')
    await inTurns(nodePids, () => home.ok(...UP))
    await home.ok('cluster', 'purge', '--yes')
  }
})
