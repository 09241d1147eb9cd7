// `npm run bench -- stacks`: the first trace of the crash search, with and without stacks. It needs Linux.
//   --engines LIST  installed engines. Default: nats, etcd and kafka.
//   --nodes N       (3)
//   --runs N        rounds of both (3)
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {interleaved, MILLISECONDS, SECONDS, withRange} from './figures.mjs'
import {andUndo, chronikPath, cpuSeconds, inScratch, median, row} from './measure.mjs'
import {roleOf, withDescendants} from './peak-memory.mjs'

const SAMPLE_MS = 200
const LAB = `
import {lab} from 'chronik/lab'
export default lab({name: 'trace', withinMs: 900_000, damages: true}, async ({cluster, crashStates, step}) => {
  await cluster.act({do: 'kill', who: {role: 'all'}, timeoutMs: 0})
  await step('trace', () => crashStates.trace())
})
`

export default async function stacks({engines = ['nats,etcd,kafka'], nodes = 3, runs = 3}) {
  for (const engine of engines.flatMap(list => list.split(','))) {
    const samples = {on: [], off: []}
    try {
      for (const setting of interleaved(['off', 'on'], runs))
        samples[setting].push(await inScratch(dir => trace(['-e', engine, '-n', `${nodes}`], setting, dir)))
    } catch (error) {
      row(engine, `skipped: ${error.message}`)
      continue
    }
    for (const [figure, name, unit, aim] of [
      ['ms', 'time', SECONDS, 'at most 1.10 x'],
      ['cpuMs', 'CPU time of nodes and tracers', SECONDS],
      // Parts of the script last a fixed time, so the number of operations varies.
      ['cpuMsEach', 'CPU time for each operation', MILLISECONDS],
    ]) {
      const [on, off] = [samples.on, samples.off].map(all => all.map(one => one[figure]))
      row(`${engine}: ${name} without stacks`, withRange(off, unit))
      row('  with them', withRange(on, unit))
      row('  ratio', `${(median(on) / median(off)).toFixed(2)} x`, aim)
    }
  }
}

async function trace(flags, setting, dir) {
  const [lab, out] = [join(dir, 'trace.lab.ts'), join(dir, 'run')]
  writeFileSync(lab, LAB)
  const options = {env: {CHRONIK_STACKS: setting, NO_COLOR: '1'}, reject: false, all: true}
  const child = execa(process.execPath, [chronikPath, 'verify', lab, ...flags, '--out', out], options)
  const cpuMsByPid = new Map()
  const timer = watchNodes(child.pid, cpuMsByPid)
  const stop = () => {
    clearInterval(timer)
    child.kill('SIGINT')
  }
  const {exitCode, all} = await andUndo(stop, () => child)
  if (exitCode !== 0) throw new Error(all.trim().split('\n').at(-1))
  const {steps} = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  const ms = steps.find(step => step.title === 'trace').tookMs
  const operations = Number(/([\d,]+) file operations/.exec(all)[1].replaceAll(',', ''))
  const cpuMs = [...cpuMsByPid.values()].reduce((sum, one) => sum + one, 0)
  return {ms, cpuMs, cpuMsEach: cpuMs / operations}
}

/** Keeps the last CPU time of each process that is not chronik's own Node.js. That includes the lab's idle cluster. */
function watchNodes(pid, cpuMsByPid) {
  let family = new Set([String(pid)])
  return setInterval(() => {
    family = withDescendants(family)
    for (const member of family)
      try {
        const isTracer = readFileSync(`/proc/${member}/comm`, 'utf8').startsWith('chronik-tracer')
        if (isTracer || roleOf(member) === 'broker') cpuMsByPid.set(member, 1_000 * cpuSeconds(member))
      } catch (error) {
        if (error.code !== 'ENOENT' && error.code !== 'ESRCH') throw error
      }
  }, SAMPLE_MS)
}
