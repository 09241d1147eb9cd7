// `npm run mutants -- [--mutants N] [--seed S] [--seeds N] [--in FOLDER] [--again]`: changes the broker
// by machine, one spot at a time, and runs the simulator on each of these mutants until a check fails.
//   --mutants N   how many are tried (50), of those that the compiler accepts
//   --seed S      draws others; the same seed goes on where an earlier run ended
//   --seeds N     how many seeds with faults a mutant may survive, and how many short ones for the visitor's sake (12)
//   --in FOLDER   only files whose path begins so: src/broker/raft/log
//   --workers N   how many are tried at once (1)
//   --again       survivors of earlier runs are tried once more
//   --real N      the first so many of the caught ones are verified on real processes, too (0)
//   --suites A,B  by these suites alone; otherwise each mutant that is missed takes as long as `verify all`
// The last line is the sum: `N passed, N failed`. A mutant has failed that survives and is in neither harmless.ts nor
// noticed.ts, or that the suites pass and that is not in unseen.ts.
import {createHash} from 'node:crypto'
import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {parseArgs} from 'node:util'
import {ALL_SCENARIOS} from '../../../src/broker/sim/aimed-scenarios.ts'
import {FINAL_CASES} from '../../../src/broker/sim/at-rest.ts'
import {bundle} from './bundle.ts'
import {DECIDED} from './decided.ts'
import {ALL_SUITES, type RealOutcome, RealTrials} from './real.ts'
import {inWords, type Judged, type Outcome, Results, realInWords, realSummary, summary, unexplained} from './results.ts'
import {SoundRuns} from './sound.ts'
import {drawn, listedIn, type Mutant, mutantsOf, mutated} from './spots.ts'
import {Trials} from './trial.ts'
import {Types} from './types.ts'
import {UNSEEN} from './unseen.ts'

const ROOMS = ['src/broker/raft', 'src/broker/wal', 'src/broker/server']
/** Most mutants are done at once. The workers go on with those behind one that takes long. */
const AHEAD_A_WORKER = 20

const {values} = parseArgs({
  options: {
    mutants: {type: 'string', default: '50'},
    seed: {type: 'string', default: '1'},
    seeds: {type: 'string', default: '12'},
    in: {type: 'string', default: ''},
    workers: {type: 'string', default: '1'},
    real: {type: 'string', default: '0'},
    suites: {type: 'string'},
    again: {type: 'boolean', default: false},
  },
})
const [wanted, seeds, workers, real] = [values.mutants, values.seeds, values.workers, values.real].map(Number)
if (![wanted, seeds, workers, real + 1].every(n => Number.isSafeInteger(n) && n > 0)) {
  process.stderr.write(
    `--mutants ${values.mutants} --seeds ${values.seeds} --workers ${values.workers} --real ${values.real}: whole numbers above 0\n`,
  )
  process.exit(2)
}
const suites = values.suites?.split(',') ?? ALL_SUITES
if (!suites.every(suite => ALL_SUITES.includes(suite))) {
  process.stderr.write(`--suites ${values.suites}: there are ${ALL_SUITES.join(',')}\n`)
  process.exit(2)
}

const root = join(import.meta.dirname, '../../..')
// Bundles look for packages from where they lie.
const cache = join(root, 'node_modules/.cache/chronik-mutants')
mkdirSync(cache, {recursive: true})
const scratch = mkdtempSync(join(cache, 'run-'))
process.on('exit', () => rmSync(scratch, {recursive: true, force: true}))
let copy: RealTrials | undefined
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.on(signal, async () => {
    await copy?.close()
    process.exit(130)
  })

const files = new Map(ROOMS.flatMap(filesIn).map(file => [file, readFileSync(join(root, file), 'utf8')]))
const sources = hashOf(filesIn('src'))
const results = new Results(join(cache, 'results.jsonl'), sources)
const mutants = [...files].flatMap(([file, source]) => mutantsOf(file, source))
const numbers = new Map(mutants.map((mutant, i) => [mutant, i + 1]))
const all = drawn(
  mutants.filter(({file}) => file.startsWith(values.in)),
  values.seed,
)
if (all.length === 0) {
  process.stderr.write(`--in ${values.in}: nothing there can be changed; it is a path like src/broker/raft\n`)
  process.exit(2)
}
// Their source lines have changed. A mutant that such an entry excused is reported as a survivor again.
for (const entry of [...DECIDED, ...UNSEEN])
  if (!mutants.some(mutant => listedIn([entry], mutant)))
    console.log(`Stale list entry in test/broker/mutants: ${entry.file}: ${entry.code} (${entry.change})`)
const changed = {files, mutants}
console.log(
  `${all.length} mutants of ${files.size} files; what the sound broker does in ${ALL_SCENARIOS.length} scenarios …`,
)
const sound = await SoundRuns.of(root, scratch, {
  changed,
  kept: join(cache, 'sound.json'),
  scenarios: ALL_SCENARIOS.map(s => s.name),
  scenes: FINAL_CASES.map(s => s.name),
  sources,
})
const program = join(scratch, 'mutants.mjs')
await bundle(root, 'test/broker/mutants/worker.ts', program, changed)
const trials = new Trials(program, workers)
const types = new Types(root, [...files.keys()])
const judged: Judged[] = []
/** Those that are being tried; they are told in their order. None is begun that may not be wanted. */
const ahead: Array<{mutant: Mutant; outcome: Promise<Outcome>}> = []
for (let next = 0; judged.length < wanted && (next < all.length || ahead.length > 0); ) {
  while (ahead.length < Math.min(AHEAD_A_WORKER * workers, wanted - judged.length) && next < all.length) {
    const mutant = all[next++]
    ahead.push({mutant, outcome: outcomeOf(mutant)})
  }
  const [first] = ahead.splice(0, 1)
  const {mutant} = first
  const outcome = await first.outcome
  if (outcome.end === 'refused') continue
  judged.push({mutant, outcome})
  console.log(`${String(judged.length).padStart(4)}  ${inWords({mutant, outcome})}`)
}
await trials.close()
const {lines, passed, failed: survivors} = summary(judged)
for (const line of [...lines, ...trials.accusations]) console.log(line)
const caught = judged.filter(j => j.outcome.end === 'caught')
const failed =
  survivors + trials.accusations.size + (real > 0 ? unexplained(await onRealProcesses(caught.slice(0, real))) : 0)
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed > 0 || passed === 0 ? 1 : 0

async function outcomeOf(mutant: Mutant): Promise<Outcome> {
  const decided = listedIn(DECIDED, mutant)
  if (decided && 'harmless' in decided) return {end: 'decided', decided}
  let outcome = results.of(mutant, values.again)
  if (!outcome) {
    outcome = await tried(mutant)
    results.add(mutant, outcome)
  }
  // What a test notices is tried all the same: the simulator may have learned to catch it.
  return decided && outcome.end === 'survived' && outcome.differed > 0 ? {end: 'decided', decided} : outcome
}

async function tried(mutant: Mutant): Promise<Outcome> {
  const number = numbers.get(mutant) ?? 0
  if (!types.accept(mutant.file, mutated(files.get(mutant.file) ?? '', mutant))) return {end: 'refused'}
  if (!sound.isReached(number)) return {end: 'not reached'}
  const runs = sound.differing(number, seeds)
  return trials.of(number, runs, sound.isAtLoad(number), sound.further(number, runs, seeds))
}

async function onRealProcesses(sample: readonly Judged[]): Promise<RealOutcome[]> {
  const kept = new Results<RealOutcome>(join(cache, 'real.jsonl'), `${sources} ${hashOf(filesIn('labs'))} ${suites}`)
  const trials = new RealTrials(root)
  copy = trials
  const verified = async (mutant: Mutant): Promise<RealOutcome> => {
    const why = listedIn(UNSEEN, mutant)?.why
    if (why !== undefined && !values.again) return {end: 'missed', why}
    const known = kept.of(mutant, values.again)
    if (known && (known.end !== 'caught' || suites.includes(known.suite))) return known
    const outcome = await trials.of({file: mutant.file, text: mutated(files.get(mutant.file) ?? '', mutant)}, suites)
    kept.add(mutant, outcome)
    return outcome.end === 'missed' ? {...outcome, why} : outcome
  }
  const outcomes: RealOutcome[] = []
  console.log('\nOn real processes:')
  try {
    for (const {mutant} of sample) {
      const outcome = await verified(mutant)
      outcomes.push(outcome)
      console.log(`${String(outcomes.length).padStart(4)}  ${realInWords(mutant, outcome)}`)
    }
  } finally {
    await trials.close()
  }
  console.log(realSummary(outcomes))
  return outcomes
}

function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), {recursive: true, encoding: 'utf8'})
    .filter(name => name.endsWith('.ts'))
    .map(name => join(folder, name))
    .sort()
}

function hashOf(names: readonly string[]): string {
  const hash = createHash('sha256')
  for (const name of names) hash.update(`${name}\0`).update(readFileSync(join(root, name)))
  return hash.digest('hex')
}
