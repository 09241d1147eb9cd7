import {randomBytes} from 'node:crypto'
import {once} from 'node:events'
import {closeSync, statSync, truncateSync} from 'node:fs'
import {cpus} from 'node:os'
import {basename, join} from 'node:path'
import {createInterface} from 'node:readline'
import {execa} from 'execa'
import type {EngineFile} from '../base/contracts/engine.ts'
import {EXIT, messageOf} from '../base/errors.ts'
import {type ChildLog, openChildLog} from '../base/io/node/child-log.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {oneLine} from '../base/one-line.ts'
import {packageVersion, programArgs} from '../base/package-root.ts'
import {redactData} from '../base/redaction/data.ts'
import {knownSecrets} from '../base/redaction/known-secrets.ts'
import {NO_TUNING} from '../base/tuning/switch.ts'
import {isFoundBySearch, worstLoss} from '../checks/verdict.ts'
import {readSpecFile, specPath} from '../cluster/supervisor/files/spec.ts'
import {runsRoot} from '../cluster/supervisor/registry.ts'
import {WRITE_TRACKING} from '../disk/power-loss/undo/mechanism.ts'
import {STACKS} from '../disk/tracer/control.ts'
import {withReaper} from '../disk/tracer/tracer-path.ts'
import {hasCommand, redactRequest, rerunCommand} from '../lab/request.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import {basisOf} from '../report/basis.ts'
import {waivedClaims} from '../report/claim-table.ts'
import {writeReports} from '../report/json.ts'
import {limitsOfRun} from '../report/limits.ts'
import {countsOf, type Report} from '../report/report.ts'
import {concludeRun} from '../report/run-work.ts'
import {withAcceptedFindings} from './accepted-run.ts'
import {awaitRelease, type ClusterRelease} from './cluster-release.ts'
import {DiskSpace} from './disk-space.ts'
import {addAdvice} from './durability/advice.ts'
import {engineRemedies, withChanges} from './durability/changed-run.ts'
import {rememberEngineFile} from './engine-files.ts'
import {withFindingFiles} from './finding-files.ts'
import {HostEvents} from './host-events.ts'
import {claimsAfterAccepted, endOfStep, judgedSteps, openAfterAccepted} from './judged-steps.ts'
import {diskFilesWithSecrets, redactFolder} from './redaction.ts'
import {type HostedRun, type ResolvedRun, withSeed} from './resolved-run.ts'
import {skippingOf} from './run-clock.ts'
import {RunLimit} from './run-limit.ts'
import {learnSecretsOf, type SecretsLine} from './run-secrets.ts'
import {hasFoundNothing, makeRunDir, pointLatest, prune, trim} from './runs.ts'
import {reportWriteError, storeReport} from './storing.ts'

const HEAP_MB = 1_024
/** The evidence only grows, so collecting a small heap again and again would free little. */
const HEAP_AT_START = ['--min-semi-space-size=8', '--initial-old-space-size=96']
/** Limits on a lab's output and number of checks, against endless loops. */
const PRINTED_BYTES_MAX = 64 << 20
const CHECKS_MAX = 10_000
const POLL_MS = 250
/** The time that an interrupted lab gets to end. */
const ENDING_MS = 10_000

export interface RunningSuite {
  readonly dir: string
  /** Settles when everything is written. Rejects only when chronik itself is broken. */
  readonly done: Promise<Report>
  /** Ends the lab early: heal, stop the scratch cluster, report what was judged so far. */
  interrupt(): void
  /** Kills the suite host. Its temporary cluster stops when the connection closes. */
  kill(): void
}

/** Six hex digits, as they are shown. */
export function drawSeed(): string {
  return randomBytes(3).toString('hex')
}

/** Runs one lab in a suite host and writes its reports. `emit` receives every event. */
export function startSuite(planned: ResolvedRun, emit: (line: HostLine) => void): RunningSuite {
  let run = planned
  const startedWallMs = Date.now()
  const begun = performance.now()
  const {dir, log} = runFolder(run, startedWallMs)
  const engineFile = engineFileOf(run)
  if (engineFile) rememberEngineFile(engineFile.path)
  const env = hostEnv(run)
  const clock = skippingOf(run)
  learnSecretsOf(run, env)
  const child = startHost(log, env, clock.skips)
  closeSync(log)
  const events = new HostEvents()
  const hosted: HostedRun = {...run, runDir: dir, startedWallMs}
  child.stdin?.on('error', () => undefined)
  child.stdin?.write(`${JSON.stringify(hosted)}\n`)
  let checks = 0
  let forgetEnding = (): void => undefined
  const limit = new RunLimit(run.withinMs, () => {
    child.stdin?.write('interrupt\n')
    forgetEnding = timeoutClock.after(ENDING_MS, () => child.kill('SIGKILL'))
  })
  let interrupted = false
  let rerun: RunningSuite | undefined
  let wild: string | undefined
  const stop = (why: string): void => {
    wild ??= why
    child.kill('SIGKILL')
  }
  const space = new DiskSpace(run, dir)
  const looking = setInterval(() => {
    space.look()
    const {size} = statSync(join(dir, 'suite-host.log'), {throwIfNoEntry: false}) ?? {size: 0}
    if (size > PRINTED_BYTES_MAX) stop(`The lab printed more than ${PRINTED_BYTES_MAX >> 20} MB: suite-host.log`)
  }, POLL_MS)
  const done = ended(child, text => {
    const sent = hostLine(text)
    if (sent?.say === 'secrets') return knownSecrets.add(sent.secrets)
    if (wild !== undefined) return
    const line = redactData(sent)
    if (!line)
      return stop(`The lab wrote invalid data to the result channel: ${knownSecrets.redact(text).slice(0, 80)}`)
    if (line.say === 'verdict' && ++checks > CHECKS_MAX) return stop(`The lab ran more than ${CHECKS_MAX} checks`)
    events.take(line)
    space.take(line)
    if (line.say === 'lab' && typeof line.withinMs === 'number') limit.takes(line.withinMs)
    if (line.say === 'lab') run = withSeed(run, line.seed)
    if (line.say === 'clock') limit.withheld(line.withheldMs)
    if (line.say === 'extend') limit.extend(line.ms)
    for (const shown of line.say === 'stepDone' ? endOfStep(run, events) : [line]) emit(shown)
  }).then(async how => {
    limit.end()
    forgetEnding()
    clearInterval(looking)
    if (wild !== undefined) cutLog(join(dir, 'suite-host.log'))
    const {end} = events
    const wentWell = end !== undefined && !end.notGivenBack
    const back = wentWell || !run.cluster || run.lab.isSession ? undefined : await awaitRelease(run.cluster, run.who)
    const broken = end ? undefined : hostDied(how, join(dir, 'suite-host.log'), run.lab.foreign === true)
    const ran =
      wild === undefined ? undefined : {code: 'CHRONIK_LAB_WILD', message: oneLine(wild), exitCode: EXIT.unknown}
    const late = limit.why
    const tooLate = late === undefined ? undefined : {code: 'CHRONIK_LAB_LATE', message: late, exitCode: EXIT.unknown}
    for (const line of events.close(ran ?? tooLate ?? (interrupted ? undefined : broken))) emit(line)
    await advise(run, events, dir, (changed, text) => {
      if (interrupted) return undefined
      emit({say: 'progress', text})
      rerun = startSuite(changed, line => {
        if (line.say === 'waiting') emit(line)
      })
      return rerun.done
    })
    const assembled = assemble(run, events, {
      dir,
      startedWallMs,
      tookMs: Math.round(performance.now() - begun),
      whyRealTime: clock.whyNot,
      interrupted: interrupted || (late === undefined && (end?.interrupted ?? false)),
      error: withWords(
        ran ?? tooLate ?? (interrupted ? releaseError(back) : (broken ?? end?.error ?? releaseError(back))),
        back,
      ),
    })
    const report = withFindingFiles(assembled, dir, run)
    return storeReport(dir, report, () => {
      try {
        redactFolder(dir)
      } finally {
        space.requireRoom(report)
      }
      const withSecrets = hasFoundNothing(report) && !run.keepAlways ? [] : diskFilesWithSecrets(dir)
      if (withSecrets.length > 0) report.filesWithSecrets = withSecrets
      writeReports(dir, report)
      if (hasFoundNothing(report) && !run.keepAlways) trim(dir)
      pointLatest(dir)
      if (run.out === undefined) prune()
    })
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

/** Tests the advice for incidents that lost data, in runs whose folders are in `dir`. */
async function advise(
  run: ResolvedRun,
  {cluster, end, steps}: HostEvents,
  dir: string,
  start: (changed: ResolvedRun, progress: string) => Promise<Report> | undefined,
): Promise<void> {
  if (!end?.remedies || !steps.some(step => step.impact)) return
  const ofEngine = await engineRemedies(run, cluster?.cluster.release)
  let runs = 0
  await addAdvice(steps, {...end.remedies, ...ofEngine, weakAcks: run.request.acks === '1'}, async (attempt, only) => {
    if (run.request.noRerun || run.cluster) return run.cluster ? 'not a temporary cluster' : '--no-rerun'
    const changed = await withChanges(run, attempt).catch(error => messageOf(error).replace(/\.$/, ''))
    if (typeof changed === 'string') return changed
    const folder = `runs/advice-${++runs}`
    const request = {...changed.request, incidents: only.join(','), acks: undefined, noRerun: true}
    const report = await start(
      {...changed, request, only, failFast: false, keepCluster: undefined, out: join(dir, folder)},
      `testing the advice for ${only.join(', ')}`,
    )
    return report ? {steps: report.steps, run: folder} : 'interrupted'
  })
}

/** An interrupted run is not an error, but a cluster that it left with stopped nodes is. */
function releaseError(back: ClusterRelease | undefined): Report['error'] {
  return !back || back.whole ? undefined : {code: 'CHRONIK_NOT_GIVEN_BACK', message: '', exitCode: EXIT.labState}
}

function withWords(error: Report['error'], back: ClusterRelease | undefined): Report['error'] {
  return error && back
    ? {...error, message: `${error.message} ${back.words}`.trim(), next: back.next ?? error.next}
    : error
}

/**
 * A host that was killed by a user or for lack of memory gives no verdict. One that exited by itself is a bug in
 * chronik.
 */
function hostDied(how: string, log: string, foreign: boolean): NonNullable<Report['error']> {
  const signal = /^signal (\w+)$/.exec(how)?.[1]
  // A user's lab may exit its process; a built-in suite must not.
  if (foreign && !signal)
    return {
      code: 'CHRONIK_HOST_DIED',
      message: `The lab ended without a verdict (${how}): ${log}`,
      exitCode: EXIT.unknown,
    }
  return signal
    ? {
        code: 'CHRONIK_HOST_KILLED',
        message: `The test process received ${signal} before the lab ended: ${log}`,
        exitCode: EXIT.unknown,
      }
    : {
        code: 'CHRONIK_HOST_DIED',
        message: `The test process exited without a verdict (${how}): ${log}`,
        exitCode: EXIT.bug,
      }
}

function runFolder(run: ResolvedRun, atWallMs: number): {dir: string; log: ChildLog} {
  let dir = run.out ?? runsRoot()
  try {
    const name = run.lab.isCrashSearch && hasCommand(run.request) ? 'crash' : run.lab.name
    dir = makeRunDir(name, {out: run.out, atWallMs})
    return {dir, log: openChildLog(join(dir, 'suite-host.log'))}
  } catch (error) {
    throw reportWriteError(dir, error)
  }
}

/** Builds the report of a run from its host's events. */
export function assemble(
  run: ResolvedRun,
  events: HostEvents,
  o: {
    dir: string
    startedWallMs: number
    tookMs: number
    whyRealTime?: string
    interrupted: boolean
    error?: Report['error']
  },
): Report {
  const hasSeed = !run.lab.isSession && (!events.cluster?.cluster.command || !events.search)
  const again = rerunCommand(run.request, {hasSeed})
  const steps = judgedSteps(run, events).map(s => ({
    ...s,
    checks: s.checks.map((c): NumberedVerdict => ({...c, again: c.again || again})),
  }))
  const verdicts = steps.flatMap(s => s.checks)
  const coverage = events.search?.coverage
  const notes = events.end?.findings ?? []
  const leftOpen = [...(events.end?.leftOpen ?? []), ...openAfterAccepted(run, steps, events)]
  const claims = claimsAfterAccepted(steps, events)
  const unfinished = {
    claims,
    leftOpen: leftOpen.length > 0 ? leftOpen : undefined,
    timeLimitMs: run.endsAtWallMs && Math.max(0, Math.round(run.endsAtWallMs - o.startedWallMs)),
  }
  const report: Report = {
    schema: 1,
    ...machine(events.clock?.withheldMs),
    run: basename(o.dir),
    suite: events.lab?.name ?? run.lab.name,
    ...(events.lab?.phase === undefined ? {} : {phase: events.lab.phase}),
    proves: events.lab?.proves ?? '',
    startedAt: new Date(o.startedWallMs).toISOString(),
    tookMs: o.tookMs,
    skippedMs: events.clock?.skippedMs || undefined,
    whyRealTime: o.whyRealTime ?? events.clock?.whyRealTime,
    skippedByOptIn: events.clock?.skippedByOptIn,
    mostlyIdle: events.clock?.mostlyIdle,
    ...concludeRun(verdicts, {
      cluster: events.cluster?.cluster,
      coverage,
      request: run.request,
      interrupted: o.interrupted,
      error: o.error,
      ...unfinished,
    }),
    ...unfinished,
    // The loss of an accepted finding is none of the run, although the final count of the records has it.
    loss: worstLoss([verdicts.some(v => v.accepted && !isFoundBySearch(v)) ? {} : (events.end ?? {}), ...verdicts]),
    counts: countsOf(verdicts),
    coverage,
    basis: basisOf(verdicts, run.app ? "the program's input and output" : events.search && 'recoveries from crashes'),
    limits: limitsOfRun({steps, coverage, records: events.end?.records}, [
      ...(events.end?.limits ?? []),
      ...waivedClaims(claims),
    ]),
    records: events.end?.records,
    promise: run.request.promise,
    interrupted: o.interrupted,
    ...(o.interrupted && steps.length > 0 ? {interruptedIn: steps[steps.length - 1].number} : {}),
    ...(events.cluster ? {cluster: events.cluster.cluster} : {}),
    seed: run.request.seed,
    ...(run.request.plant ? {plant: run.request.plant} : {}),
    ...(run.request.powerLoss ? {powerLoss: true as const} : {}),
    steps,
    table: events.end?.table ?? [],
    times: {...events.end?.times, totalMs: o.tookMs},
    ...(notes.length > 0 ? {findings: notes} : {}),
    ...(events.end?.load ? {load: events.end.load} : {}),
    ...(events.end?.faults?.length ? {faults: events.end.faults} : {}),
    rapidFaults: events.end?.rapidFaults,
    ...(o.error ? {error: o.error} : {}),
    request: redactRequest(run.request).shown,
    again,
    ...(events.end ? {stopped: events.end.stopped} : {}),
  }
  return withAcceptedFindings(report, run.accepted)
}

/** The version of chronik, and the machine that it ran on. */
export function machine(withheldMs?: number): Pick<Report, 'chronik' | 'machine'> {
  const {platform, arch, version} = process
  return {chronik: packageVersion(), machine: {platform, arch, node: version.slice(1), cpus: cpus().length, withheldMs}}
}

/** A lab receives only the environment variables that programs need, and none that may be a secret. */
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
  STACKS,
]

function engineFileOf({cluster, engineOptions}: ResolvedRun): EngineFile | undefined {
  return (cluster ? readSpecFile(specPath(cluster.dir))?.engineOptions : engineOptions)?.file
}

function hostEnv(run: ResolvedRun): NodeJS.ProcessEnv {
  const {env} = process
  // An engine file may read any variable.
  if (engineFileOf(run)) return env
  return Object.fromEntries(PASSED_ON.flatMap(name => (env[name] === undefined ? [] : [[name, env[name]]])))
}

/** Truncates excessive output of a lab, and keeps its beginning. */
function cutLog(path: string): void {
  if ((statSync(path, {throwIfNoEntry: false})?.size ?? 0) > PRINTED_BYTES_MAX) truncateSync(path, 1 << 20)
}

/** Parses one event of the suite host; undefined if the line is not one. */
function hostLine(text: string): HostLine | SecretsLine | undefined {
  try {
    const line = JSON.parse(text) as HostLine | SecretsLine | null
    return typeof line?.say === 'string' ? line : undefined
  } catch {
    return undefined
  }
}

/** The host exits by itself when its standard input closes, after it has released its cluster. */
function startHost(log: ChildLog, env: NodeJS.ProcessEnv, hasClock: boolean) {
  const flags = [`--max-old-space-size=${HEAP_MB}`, ...HEAP_AT_START]
  const [program, ...args] = withReaper([process.execPath, ...flags, ...programArgs('suite-host')], {hasClock})
  return execa(program, args, {
    stdio: ['pipe', log, log, 'pipe'],
    env,
    extendEnv: false,
    buffer: false,
    cleanup: false,
    reject: false,
  })
}

/** Passes on each event, and resolves to the host's exit status. */
async function ended(child: ReturnType<typeof startHost>, take: (text: string) => void): Promise<string> {
  const lines = createInterface({input: child.stdio[3]}).on('line', take)
  const [{exitCode, signal, originalMessage}] = await Promise.all([child, once(lines, 'close')])
  if (signal) return `signal ${signal}`
  if (exitCode === undefined) throw new Error(originalMessage)
  return `exit ${exitCode}`
}
