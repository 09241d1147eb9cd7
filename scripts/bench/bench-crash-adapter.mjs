// `npm run bench -- crash-adapter`: whole searches of `chronik crash --adapter`, beside those of the last release, and
// beside the least that a check of one state costs. CPU time is that of the whole machine, so it must be idle.
//   --stores LIST  starters by their language, pebble and h2. Default: all.
//   --old DIR      a built checkout of the last release, or none. Default: it is built from the git history, once.
//   --seconds N    the time for which the floor is measured (10)
import {readFileSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {install} from '../../examples/programs/install.mjs'
import {markdownTable} from './figures.mjs'
import {chronikPath, inScratch, machineCpuMs} from './measure.mjs'
import {OLD, oldRelease} from './old-release.mjs'
import {floorCpuMs} from './state-floor.mjs'

const STARTERS = ['c', 'rust', 'go', 'java', 'python', 'javascript']
/** These are directories of examples/programs. */
const LIBRARIES = ['pebble', 'h2']
const HEADER = ['Store', 'Version', 'Result', 'Time', 'States', 'CPU for a state', 'Floor', 'Ratio']

export default async function crashAdapter({stores, old, seconds = 10}) {
  const all = [...STARTERS, ...LIBRARIES]
  const names = stores?.flatMap(list => list.split(',')) ?? all
  const unknown = names.find(name => !all.includes(name))
  if (unknown !== undefined) throw new Error(`No store "${unknown}". There are: ${all.join(' ')}`)
  const versions = [{version: 'this', program: chronikPath}]
  if (old?.at(-1) !== 'none') versions.push({version: OLD, program: join(oldRelease({old}), 'bin/run.js')})

  const rows = []
  for (const name of names)
    await inScratch(async dir => {
      const adapter = await built(name, dir)
      const floorMs = await floorCpuMs(adapter, dir, seconds)
      for (const {version, program} of versions) {
        const search = await searched(program, adapter, dir, join(dir, `run-${version}`))
        rows.push([name, version, ...cellsOf(search, floorMs)])
        process.stderr.write(`  ${rows.at(-1).join(', ')}\n`)
      }
    })
  process.stdout.write(`${markdownTable(HEADER, rows)}\n`)
}

/** Builds an adapter, and returns the command that starts it in `dir`. */
async function built(name, dir) {
  if (LIBRARIES.includes(name)) {
    symlinkSync(join(install(name), 'program'), join(dir, 'adapter'))
    return './adapter'
  }
  const {build, adapter} = await newStarter(name, dir)
  if (build) await execa(build, {shell: true, cwd: dir})
  return adapter
}

async function newStarter(language, dir) {
  const args = [chronikPath, 'adapter', 'new', '--language', language, '--json']
  return JSON.parse((await execa(process.execPath, args, {cwd: dir})).stdout)
}

async function searched(program, adapter, cwd, out) {
  const cpuMsBefore = machineCpuMs()
  const args = [program, 'crash', '--adapter', adapter, '--out', out]
  const {durationMs} = await execa(process.execPath, args, {cwd, reject: false})
  const cpuMs = machineCpuMs() - cpuMsBefore
  const {result, coverage} = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  return {result, durationMs, cpuMs, states: coverage?.states ?? 0}
}

function cellsOf({result, durationMs, cpuMs, states}, floorMs) {
  const stateMs = cpuMs / states
  return [
    result,
    `${(durationMs / 1_000).toFixed(0)} s`,
    states.toLocaleString('en'),
    `${stateMs.toFixed(0)} ms`,
    `${floorMs.toFixed(0)} ms`,
    (stateMs / floorMs).toFixed(1),
  ]
}
