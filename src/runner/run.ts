import {randomBytes} from 'node:crypto'
import {once} from 'node:events'
import {closeSync, statSync, truncateSync} from 'node:fs'
import {cpus} from 'node:os'
import {basename, join} from 'node:path'
import {createInterface} from 'node:readline'
import {execa} from 'execa'
import {ChronikError, EXIT, environmentError, isDiskFull, messageOf} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {packageVersion, programArgs} from '../base/package-root.ts'
import {redactedPair} from '../base/secrets.ts'
import {shellWord} from '../base/shell-word.ts'
import {NO_TUNING} from '../base/tuning/switch.ts'
import {formatRate} from '../base/units.ts'
import type {EngineName, EngineOptions} from '../contracts/engine.ts'
import {engineWord} from '../engines/index.ts'
import type {TypedSettings} from '../engines/settings.ts'
import {type ChildLog, openChildLog} from '../io/node/child-log.ts'
import {given} from '../io/node/given-time.ts'
import {WRITE_TRACKING} from '../io/node/undo-journal/mechanism.ts'
import type {PromiseName} from '../judge/promise/names.ts'
import {worstLoss, worstOfRun} from '../judge/verdict.ts'
import {basisOf} from '../report/basis.ts'
import {writeReports} from '../report/json.ts'
import {countsOf, exitCodeOf, type Report} from '../report/report.ts'
import type {NumberedVerdict, StepReport} from '../report/results.ts'
import type {HostLine} from '../report/run-events.ts'
import {readSpecFile, specPath} from '../supervisor/files/spec.ts'
import {type ClusterPlace, runsRoot} from '../supervisor/registry.ts'
import {type GivenBack, givenBack} from './cluster-release.ts'
import {addAdvice} from './durability/advice.ts'
import {newerRelease, withChanges} from './durability/changed-run.ts'
import type {HostRequest} from './host-protocol.ts'
import {RunLimit} from './run-limit.ts'
import {makeRunDir, pointLatest, prune, trim} from './runs.ts'
import type {LabModule} from './suites.ts'

const HEAP_MB = 1_024
/** The evidence only grows, so collecting a small heap again and again would free little. */
const HEAP_AT_START = ['--min-semi-space-size=8', '--initial-old-space-size=96']
/** What a lab may print, and how many checks it may make: more is a lab that has run wild. */
const PRINTED_BYTES_MAX = 64 << 20
const CHECKS_MAX = 10_000
const LOOK_EVERY_MS = 250
/** How long a lab that is told to end may take for it. */
const ENDING_MS = 10_000

export interface RunRequest {
  lab: LabModule
  seed: string
  /** Undefined: a scratch cluster. */
  cluster?: ClusterPlace
  /** How that cluster was named on the command line: ` -c five`. */
  here?: string
  nodes?: number
  controllers?: number
  /** What the nodes of a scratch cluster run; undefined: the embedded broker. */
  engine?: EngineName
  engineOptions?: EngineOptions
  plant?: string
  powerLoss?: boolean
  /** Undefined: the engine's own. */
  promise?: PromiseName
  rate?: number
  acks?: HostRequest['acks']
  /** Advice on a loss is left untested. */
  noRerun?: boolean
  /** Only these steps of the lab, by id. */
  only?: string[]
  settings?: HostRequest['settings']
  /** For the command that repeats the run. */
  typedSettings?: TypedSettings
  /** The program that is put on trial, and the flags that say how, as they are typed. */
  app?: NonNullable<HostRequest['app']> & {flags: string}
  failFast?: boolean
  keepAlways?: boolean
  /** The run folder itself, instead of one below RUNS. */
  out?: string
  withinMs?: number
  who: {name: string; pid: number}
}

export interface RunningSuite {
  readonly dir: string
  /** Settles when everything is written. Rejects only when chronik itself is broken. */
  readonly done: Promise<Report>
  /** Ends the lab early: heal, stop the scratch cluster, report what was judged so far. */
  interrupt(): void
  /** Ends the suite host at once; its scratch cluster ends because nobody holds it any more. */
  kill(): void
}

/** Six hex digits, as they are shown. */
export function drawSeed(): string {
  return randomBytes(3).toString('hex')
}

/** Runs one lab in a suite host and writes its reports. `tell` gets every line as it comes. */
export function startSuite(request: RunRequest, tell: (line: HostLine) => void): RunningSuite {
  const startedWallMs = Date.now()
  const begun = performance.now()
  const {dir, log} = runFolder(request, startedWallMs)
  const child = startHost(log, request)
  closeSync(log)
  const heard = new Heard()
  const order: HostRequest = {
    module: request.lab.path,
    runDir: dir,
    startedWallMs,
    seed: request.seed,
    ...(request.cluster ? {cluster: request.cluster} : {}),
    ...(request.nodes === undefined ? {} : {nodes: request.nodes}),
    controllers: request.controllers,
    ...(request.engine ? {engine: request.engine, engineOptions: request.engineOptions ?? {}} : {}),
    ...(request.plant ? {plant: request.plant} : {}),
    ...(request.powerLoss ? {powerLoss: true} : {}),
    ...(request.rate === undefined ? {} : {rate: request.rate}),
    ...(request.only ? {only: request.only} : {}),
    ...(request.settings ? {settings: request.settings} : {}),
    ...(request.app ? {app: request.app} : {}),
    ...(request.withinMs === undefined ? {} : {withinMs: request.withinMs}),
    promise: request.promise,
    acks: request.acks,
    failFast: request.failFast ?? false,
    keepAlways: request.keepAlways ?? false,
    who: request.who,
  }
  child.stdin?.on('error', () => undefined)
  child.stdin?.write(`${JSON.stringify(order)}\n`)
  let checks = 0
  let forgetEnding = (): void => undefined
  const limit = new RunLimit(request.withinMs, () => {
    child.stdin?.write('interrupt\n')
    forgetEnding = given.after(ENDING_MS, () => child.kill('SIGKILL'))
  })
  let interrupted = false
  let rerun: RunningSuite | undefined
  let wild: string | undefined
  const stop = (why: string): void => {
    wild ??= why
    child.kill('SIGKILL')
  }
  const looking = setInterval(() => {
    const {size} = statSync(join(dir, 'suite-host.log'), {throwIfNoEntry: false}) ?? {size: 0}
    if (size > PRINTED_BYTES_MAX) stop(`The lab printed more than ${PRINTED_BYTES_MAX >> 20} MB: suite-host.log`)
  }, LOOK_EVERY_MS)
  const done = ended(child, text => {
    if (wild !== undefined) return
    const line = hostLine(text)
    if (!line) return stop(`The lab wrote invalid data to the result channel: ${text.slice(0, 80)}`)
    if (line.say === 'verdict' && ++checks > CHECKS_MAX) return stop(`The lab ran more than ${CHECKS_MAX} checks`)
    heard.take(line)
    if (line.say === 'lab' && typeof line.withinMs === 'number') limit.takes(line.withinMs)
    if (line.say === 'withheld') limit.withheld(line.ms)
    tell(line)
  }).then(async how => {
    limit.end()
    forgetEnding()
    clearInterval(looking)
    if (wild !== undefined) cutLog(join(dir, 'suite-host.log'))
    const {end} = heard
    const wentWell = end !== undefined && !end.notGivenBack
    const back = wentWell || !request.cluster ? undefined : await givenBack(request.cluster, request.who)
    const broken = end ? undefined : hostDied(how, join(dir, 'suite-host.log'), request.lab.foreign === true)
    const ran =
      wild === undefined ? undefined : {code: 'CHRONIK_LAB_WILD', message: oneLine(wild), exitCode: EXIT.unknown}
    const late = limit.why
    const tooLate = late === undefined ? undefined : {code: 'CHRONIK_LAB_LATE', message: late, exitCode: EXIT.unknown}
    await advise(request, heard, dir, (changed, text) => {
      if (interrupted) return undefined
      tell({say: 'progress', text})
      rerun = startSuite(changed, () => undefined)
      return rerun.done
    })
    const report = assemble(request, heard, {
      dir,
      startedWallMs,
      tookMs: Math.round(performance.now() - begun),
      interrupted: interrupted || (late === undefined && (end?.interrupted ?? false)),
      error: withWords(ran ?? tooLate ?? (interrupted ? notBack(back) : (broken ?? end?.error ?? notBack(back))), back),
    })
    try {
      writeReports(dir, report)
    } catch (error) {
      throw noRoom(dir, error)
    }
    if (report.result === 'pass' && !report.loss && !report.interrupted && !request.keepAlways) trim(dir)
    pointLatest(dir)
    if (request.out === undefined) prune()
    return report
  })
  return {
    dir,
    done,
    interrupt() {
      interrupted = true
      child.stdin?.write('interrupt\n')
      rerun?.interrupt()
    },
    kill() {
      rerun?.kill()
      interrupted = true
      child.kill('SIGKILL')
    },
  }
}

/** Tests the advice for incidents that lost data, in runs whose folders lie in `dir`. */
async function advise(
  request: RunRequest,
  {cluster, end, steps}: Heard,
  dir: string,
  start: (changed: RunRequest, progress: string) => Promise<Report> | undefined,
): Promise<void> {
  if (!end?.remedies || !steps.some(step => step.impact)) return
  const release = await newerRelease(request, cluster?.cluster.release)
  let runs = 0
  await addAdvice(steps, {...end.remedies, release, weakAcks: request.acks === '1'}, async (attempt, only) => {
    if (request.noRerun || request.cluster) return request.cluster ? 'not a temporary cluster' : '--no-rerun'
    const changes = await withChanges(request, attempt).catch(error => messageOf(error).replace(/\.$/, ''))
    if (typeof changes === 'string') return changes
    const run = `runs/advice-${++runs}`
    const changed = {...request, ...changes, only, acks: undefined, noRerun: true, failFast: false, out: join(dir, run)}
    const report = await start(changed, `testing the advice: ${only.join('; ')}`)
    return report ? {steps: report.steps, run} : 'interrupted'
  })
}

/** An interrupted run is no error; a cluster that it left with dead nodes is. */
function notBack(back: GivenBack | undefined): Report['error'] {
  return !back || back.whole ? undefined : {code: 'CHRONIK_NOT_GIVEN_BACK', message: '', exitCode: EXIT.labState}
}

function withWords(error: Report['error'], back: GivenBack | undefined): Report['error'] {
  return error && back
    ? {...error, message: `${error.message} ${back.words}`.trim(), next: back.next ?? error.next}
    : error
}

/**
 * A process that somebody killed (or the system, for want of memory) gave no verdict; one that ended by itself is our
 * bug.
 */
function hostDied(how: string, log: string, foreign: boolean): NonNullable<Report['error']> {
  const signal = /^signal (\w+)$/.exec(how)?.[1]
  // A built-in suite whose host ends is a bug of chronik; somebody's own lab may end its process as it likes.
  if (foreign && !signal)
    return {
      code: 'CHRONIK_HOST_DIED',
      message: `The lab ended without a verdict (${how}): ${log}`,
      exitCode: EXIT.unknown,
    }
  return signal
    ? {
        code: 'CHRONIK_HOST_KILLED',
        message: `The test process received ${signal} before it reported a verdict: ${log}`,
        exitCode: EXIT.unknown,
      }
    : {
        code: 'CHRONIK_HOST_DIED',
        message: `The test process exited without a verdict (${how}): ${log}`,
        exitCode: EXIT.bug,
      }
}

function runFolder(request: RunRequest, atWallMs: number): {dir: string; log: ChildLog} {
  let dir = request.out ?? runsRoot()
  try {
    dir = makeRunDir(request.lab.name, {out: request.out, atWallMs})
    return {dir, log: openChildLog(join(dir, 'suite-host.log'))}
  } catch (error) {
    throw noRoom(dir, error)
  }
}

/** A disk that does not take the reports is the environment's fault, and the verdict was never given. */
export function noRoom(dir: string, error: unknown): unknown {
  const found = error instanceof ChronikError ? error : environmentError(error, dir)
  if (found?.code !== 'CHRONIK_ENVIRONMENT') return error
  const why = isDiskFull(found.cause) ? 'the disk is full' : found.message.replace(/\.$/, '')
  return new ChronikError(
    'CHRONIK_RUN_FOLDER',
    EXIT.environment,
    `Cannot write the reports to ${dir}: ${why}. The run has no verdict without them. Choose another folder with --out DIR`,
    {cause: error},
  )
}

/** What was said so far; a step that never ended counts as it stands. */
export class Heard {
  lab: Extract<HostLine, {say: 'lab'}> | undefined
  cluster: Extract<HostLine, {say: 'cluster'}> | undefined
  end: Extract<HostLine, {say: 'end'}> | undefined
  withheldMs: number | undefined
  readonly steps: StepReport[] = []
  #openedMs = 0
  #open: StepReport | undefined

  /** The step that is not over. */
  get open(): StepReport | undefined {
    return this.#open && {...this.#open, tookMs: Math.round(performance.now() - this.#openedMs)}
  }

  take(line: HostLine): void {
    if (line.say === 'lab') this.lab = line
    else if (line.say === 'cluster') this.cluster = line
    else if (line.say === 'withheld') this.withheldMs = line.ms
    else if (line.say === 'end') {
      this.end = line
      this.withheldMs = line.withheldMs
    } else if (line.say === 'step') {
      const {number, title, atMs} = line
      this.#openedMs = performance.now()
      this.#open = {number, title, result: 'unknown', atMs, tookMs: 0, note: '', checks: []}
    } else if (line.say === 'verdict') this.#open?.checks.push(line.verdict)
    else if (line.say === 'stepDone') {
      this.steps.push(line.step)
      this.#open = undefined
    }
  }
}

/** The report of a run, from what its suite host said. */
export function assemble(
  request: RunRequest,
  heard: Heard,
  o: {dir: string; startedWallMs: number; tookMs: number; interrupted: boolean; error?: Report['error']},
): Report {
  const again = againCommand(request)
  const steps = [...heard.steps, ...(heard.open ? [heard.open] : [])].map(s => ({
    ...s,
    checks: s.checks.map((c): NumberedVerdict => ({...c, again: c.again || again})),
  }))
  const verdicts = steps.flatMap(s => s.checks)
  const result = worstOfRun(verdicts)
  const exitCode = exitCodeOf({verdicts, interrupted: o.interrupted, error: o.error})
  return {
    schema: 1,
    ...machine(heard.withheldMs),
    run: basename(o.dir),
    suite: heard.lab?.name ?? request.lab.name,
    ...(heard.lab?.phase === undefined ? {} : {phase: heard.lab.phase}),
    proves: heard.lab?.proves ?? '',
    startedAt: new Date(o.startedWallMs).toISOString(),
    tookMs: o.tookMs,
    result: result === 'pass' && (o.error || o.interrupted) ? 'unknown' : result,
    exitCode,
    loss: worstLoss([heard.end ?? {}, ...verdicts]),
    counts: countsOf(verdicts),
    basis: basisOf(verdicts, request.app && "the program's input and output"),
    records: heard.end?.records,
    promise: request.promise,
    interrupted: o.interrupted,
    ...(o.interrupted && steps.length > 0 ? {interruptedIn: steps[steps.length - 1].number} : {}),
    ...(heard.cluster ? {cluster: heard.cluster.cluster} : {}),
    seed: request.seed,
    ...(request.plant ? {plant: request.plant} : {}),
    ...(request.powerLoss ? {powerLoss: true as const} : {}),
    steps,
    table: heard.end?.table ?? [],
    times: {...heard.end?.times, totalMs: o.tookMs},
    ...(heard.end?.findings?.length ? {findings: heard.end.findings} : {}),
    ...(heard.end?.load ? {load: heard.end.load} : {}),
    ...(o.error ? {error: o.error} : {}),
    again,
    ...(heard.end ? {stopped: heard.end.stopped} : {}),
  }
}

/** What judged: the version of chronik, and the machine it ran on. */
export function machine(withheldMs?: number): Pick<Report, 'chronik' | 'machine'> {
  const {platform, arch, version} = process
  return {chronik: packageVersion(), machine: {platform, arch, node: version.slice(1), cpus: cpus().length, withheldMs}}
}

/** The one command that repeats the run. */
export function againCommand(r: RunRequest): string {
  const words = ['chronik verify', quoted(r.lab.typed)]
  if (r.cluster) words.push(r.here?.trim() || `-c ${r.cluster.name}`)
  if (r.nodes !== undefined) words.push(`-n ${r.nodes}`)
  if (r.controllers !== undefined) words.push(`--controllers ${r.controllers}`)
  if (r.engine) words.push(`--engine ${quoted(engineWord(r))}`)
  if (r.engineOptions?.binary) words.push(`--binary ${quoted(r.engineOptions.binary)}`)
  if (r.engineOptions?.kafkaHome) words.push(`--kafka-home ${quoted(r.engineOptions.kafkaHome)}`)
  if (r.typedSettings?.config) words.push(`--config ${quoted(r.typedSettings.config)}`)
  for (const pair of r.typedSettings?.set ?? []) words.push(`--set ${quoted(redactedPair(pair))}`)
  const {upgrade, file} = r.engineOptions ?? {}
  if (upgrade) words.push(`--to ${quoted(engineWord({engine: r.engine, engineOptions: {...upgrade, file}}))}`)
  if (r.acks) words.push(`--acks ${r.acks}`)
  const incidents = r.app ? [] : (r.only ?? []).filter(() => r.lab.typed === 'durability')
  if (incidents.length > 0) words.push(`--incidents ${incidents.join(',')}`)
  if (r.plant) words.push(`--plant ${r.plant}`)
  if (r.powerLoss) words.push('--power-loss')
  if (r.promise) words.push(`--promise ${r.promise}`)
  if (r.rate !== undefined) words.push(`--rate ${formatRate(r.rate)}`)
  if (r.app) words.push(r.app.flags)
  words.push(`--seed ${r.seed}`)
  if (r.app) words.push('--', ...r.app.command.map(shellWord))
  return words.join(' ')
}

/** As one word of a shell. */
export function quoted(word: string): string {
  return /^[\w./@:=+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/**
 * A lab is code that somebody named, no more: of the environment it gets what programs need, nothing that may be a
 * secret.
 */
const PASSED_ON = [
  'PATH',
  'HOME',
  'USER',
  'LANG',
  'LC_ALL',
  'TZ',
  'TERM',
  'TMPDIR',
  'XDG_STATE_HOME',
  'XDG_RUNTIME_DIR',
  'XDG_CACHE_HOME',
  'JAVA_HOME',
  'NODE_ENV',
  'CHRONIK_TEST_RUN',
  NO_TUNING,
  WRITE_TRACKING,
]

function hostEnv(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(PASSED_ON.flatMap(name => (env[name] === undefined ? [] : [[name, env[name]]])))
}

/** What a lab flooded is cut: its beginning says enough. */
function cutLog(path: string): void {
  if ((statSync(path, {throwIfNoEntry: false})?.size ?? 0) > PRINTED_BYTES_MAX) truncateSync(path, 1 << 20)
}

/** One line of the suite host; undefined when it is none. */
function hostLine(text: string): HostLine | undefined {
  try {
    const line = JSON.parse(text) as HostLine | null
    return typeof line?.say === 'string' ? line : undefined
  } catch {
    return undefined
  }
}

/** It ends by itself when nobody holds its standard input: it has a scratch cluster to give back. */
function startHost(log: ChildLog, {cluster, engineOptions}: RunRequest) {
  const hasEngineFile = (cluster ? readSpecFile(specPath(cluster.dir))?.engineOptions : engineOptions)?.file
  return execa(process.execPath, [`--max-old-space-size=${HEAP_MB}`, ...HEAP_AT_START, ...programArgs('suite-host')], {
    stdio: ['pipe', log, log, 'pipe'],
    // An engine file may read any variable.
    env: hasEngineFile ? process.env : hostEnv(process.env),
    extendEnv: false,
    buffer: false,
    cleanup: false,
    reject: false,
  })
}

/** Hands on each line that it says; settles with how it ended. */
async function ended(child: ReturnType<typeof startHost>, take: (text: string) => void): Promise<string> {
  const lines = createInterface({input: child.stdio[3]}).on('line', take)
  const [{exitCode, signal, originalMessage}] = await Promise.all([child, once(lines, 'close')])
  if (signal) return `signal ${signal}`
  if (exitCode === undefined) throw new Error(originalMessage)
  return `exit ${exitCode}`
}
