// A program fails in many ways if its own disk is full. So a failure counts only if that disk had room until then.
import {rmSync, statfsSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {ChronikError, EXIT, isDiskFull} from '../base/errors.ts'
import {diskFolder} from '../base/io/node/disk-folder.ts'
import {makeTemporaryFolder} from '../base/io/node/make-folder.ts'
import type {HostLine} from '../lab/run-events.ts'
import type {Report} from '../report/report.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** A disk with less room counts as full, because a node that meets a full disk may free a little of it. */
const ROOM_MIN = {bytes: 2 << 20, files: 16}

/** Watches the disks on which the programs of a run store their data, until the run's first failure. */
export class DiskSpace {
  readonly #dirs: readonly string[]
  #full: string | undefined
  #hasFailure = false

  constructor({app, cluster, keepCluster}: Pick<ResolvedRun, 'app' | 'cluster' | 'keepCluster'>, runDir: string) {
    const ofNodes = cluster?.dir ?? (keepCluster ? dirname(keepCluster.dir) : diskFolder())
    // A service has its directory and its log in the run's folder.
    this.#dirs = app ? [ofNodes, runDir] : [ofNodes]
  }

  look(): void {
    if (!this.#hasFailure) this.#full ??= this.#dirs.find(isAlmostFull)
  }

  take(line: HostLine): void {
    if (this.#hasFailure || !showsFailure(line)) return
    this.look()
    this.#full ??= this.#dirs.find(refusesWrite)
    this.#hasFailure = true
  }

  /** Throws if a full disk may have caused the failure of this report. */
  requireRoom({result}: Pick<Report, 'result'>): void {
    if (result !== 'fail' || !this.#hasFailure || this.#full === undefined) return
    throw new ChronikError(
      'CHRONIK_DISK_FULL',
      EXIT.environment,
      `The program under test stores its data in ${this.#full}, whose disk was full before the first check failed. That may be the cause, so the run has no verdict. Free some space, and run it again.`,
    )
  }
}

function showsFailure(line: HostLine): boolean {
  if (line.say === 'verdict' || line.say === 'show') return line.verdict.result === 'fail'
  if (line.say === 'search') return line.pending.some(({judgement}) => judgement.result === 'fail')
  return line.say === 'stepDone' && line.step.result === 'fail'
}

/** A file system that has no limit reports a total of 0. Root may also use the reserved blocks. */
function isAlmostFull(dir: string): boolean {
  try {
    const {bavail, bfree, blocks, bsize, ffree, files} = statfsSync(dir)
    const freeBytes = bsize * (process.getuid?.() === 0 ? bfree : bavail)
    return (blocks > 0 && freeBytes < ROOM_MIN.bytes) || (files > 0 && ffree < ROOM_MIN.files)
  } catch {
    // The folder has not been made yet.
    return false
  }
}

/** Only a write shows that a quota is used up. */
function refusesWrite(dir: string): boolean {
  let probe: string | undefined
  try {
    probe = makeTemporaryFolder('chronik-probe-', dir)
    writeFileSync(join(probe, 'probe'), Buffer.alloc(64 << 10, 1))
    return false
  } catch (error) {
    return isDiskFull(error instanceof ChronikError ? error.cause : error)
  } finally {
    if (probe) rmSync(probe, {recursive: true, force: true})
  }
}
