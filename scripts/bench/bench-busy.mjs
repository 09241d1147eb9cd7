// What a cluster does on a machine that has no time for it: `--starts=50 --consumers=30 --verifies=20` are the counts.
import {existsSync, mkdtempSync, readFileSync, renameSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {inTurns, withShare} from './busy-machine.mjs'
import {bootstrapsOf, chronikAside, chronikPath, ended, inScratch, median, root} from './measure.mjs'

const TURN_MS = 60
const TURNS_FOR_MS = 6_000
const UP_WITHIN_MS = 600_000
const VERIFY_WITHIN_MS = 1_800_000
export const COUNTS = {starts: 6, consumers: 6, verifies: 2}

/** What is taken from the machine. All of it stays inside a share of its own, so that nobody else has less. */
export const MACHINES = {
  'a quarter of a CPU': {share: {cpus: 0.25}},
  'one CPU, 16 busy loops beside it': {share: {cpus: 1, loops: 16}},
  'its nodes in turns of 60 ms': {turnMs: TURN_MS},
}

export default async function busy(flags) {
  await onBusyMachines(flags, text => process.stdout.write(`  ${text}\n`))
}

/** Tries everything, and tells a small table; what went wrong is told when it does. */
export async function onBusyMachines(flags, tell, machines = MACHINES) {
  const counts = {...COUNTS, ...flags}
  const failures = []
  let passed = 0
  tell(cells(['', 'cluster up', 'median', 'longest', 'first consumers', 'verify recovery']))
  for (const [name, machine] of Object.entries(machines)) {
    const failed = what => {
      failures.push(`${name}: ${what}`)
      tell(`FAIL ${failures.at(-1)}`)
    }
    const row = machine.share
      ? await withShare(machine.share, async share => {
          const run = (program, words, withinMs) => ended(...share.command(program, ...words), withinMs)
          const ups = await starts(run, counts, failed)
          return {...ups, verifies: await verifies(run, counts, {failed, tell})}
        })
      : await starts(ended, {...counts, consumers: 0}, failed, machine)
    if (!row) {
      tell(`${name}: this system lets nobody but root limit a control group of Linux: not tried`)
      continue
    }
    const {took, consumed, verifies: judged} = row
    passed += took.length + consumed + (judged ? judged.pass + judged.unknown : 0)
    tell(
      cells([
        name,
        `${took.length} of ${counts.starts}`,
        ...(took.length > 0 ? [median(took), Math.max(...took)].map(ms => `${(ms / 1_000).toFixed(1)} s`) : ['', '']),
        machine.share ? `${consumed} of ${Math.min(counts.consumers, counts.starts)}` : '',
        judged ? `${judged.pass} pass, ${judged.unknown} unknown, ${judged.fail} fail` : '',
      ]),
    )
  }
  return {passed, failures}
}

/** New clusters and stored ones in turns; each is read at once, by a program that is a new consumer group. */
async function starts(run, counts, failed, {turnMs} = {}) {
  const took = []
  let consumed = 0
  for (let n = 0; n < counts.starts; n += 2)
    await inScratch(async dir => {
      const here = ['--dir', join(dir, 'c')]
      const up = () => run(process.execPath, [chronikPath, 'cluster', 'up', '--new-ports', ...here], UP_WITHIN_MS)
      const pids = () => nodePids(here[1])
      try {
        for (const again of n + 1 < counts.starts ? [false, true] : [false]) {
          if (again) await chronikAside('cluster', 'down', ...here)
          try {
            took.push((turnMs ? await inTurns({pids, turnMs, forMs: TURNS_FOR_MS}, up) : await up()).ms)
          } catch (error) {
            failed(`cluster up${again ? ' of a stored cluster' : ''}: ${error.message}`)
            continue
          }
          if (n + Number(again) >= counts.consumers) continue
          const brokers = bootstrapsOf(here).map(({host, port}) => `${host}:${port}`)
          const words = [join(root, 'scripts/bench/first-consumer.mjs'), brokers.join(), `reader-${n}-${again}`]
          await run(process.execPath, again ? words : [...words, 'write']).then(
            () => consumed++,
            error => failed(`first consumer${again ? ' of a stored cluster' : ''}: ${error.message}`),
          )
        }
      } finally {
        await chronikAside('cluster', 'purge', '--yes', ...here).catch(() => undefined)
      }
    })
  return {took, consumed}
}

/** A check that could not be seen is right where it says that the machine is busy; one that fails never is. */
async function verifies(run, {verifies: count, isBrief}, {failed, tell}) {
  const results = {pass: 0, unknown: 0, fail: 0}
  for (let n = 0; n < count; n++)
    await inScratch(async dir => {
      const out = join(dir, 'run')
      const died = await run(
        process.execPath,
        [chronikPath, 'verify', 'recovery', ...(isBrief ? ['--brief'] : []), '--out', out],
        VERIFY_WITHIN_MS,
      ).then(
        () => undefined,
        error => error,
      )
      const result = died ? (died.code === 3 ? 'unknown' : 'fail') : 'pass'
      results[result]++
      if (result === 'pass') return
      const report = existsSync(join(out, 'report.json'))
        ? JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
        : {steps: []}
      const found = report.steps
        .flatMap(step => step.checks)
        .filter(check => check.result === result)
        .map(({number, title, seen, because}) => `${number} ${title}: ${seen}: ${because}`)
      const isExcused =
        result === 'unknown' && found.length > 0 && found.every(text => text.includes('machine is busy'))
      ;(isExcused ? tell : failed)(`verify recovery: ${result}: ${found[0] ?? died.message}${kept(out)}`)
    })
  return results
}

/** The folder of a run that has something to tell stays. */
function kept(run) {
  if (!existsSync(run)) return ''
  const dir = join(mkdtempSync(join(tmpdir(), 'chronik-busy-')), 'run')
  renameSync(run, dir)
  return ` (${dir})`
}

function nodePids(dir) {
  try {
    return JSON.parse(readFileSync(join(dir, 'processes.json'), 'utf8')).flatMap(p => p.pid ?? [])
  } catch {
    return []
  }
}

function cells([name, ...rest]) {
  const widths = [12, 9, 9, 17, 30]
  return name.padEnd(34) + rest.map((text, n) => text.padStart(widths[n])).join('')
}
