import {cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {execa, type ResultPromise} from 'execa'
import {EXIT} from '../../../src/base/errors.ts'
import type {Report} from '../../../src/report/report.ts'
import {SUITES, UPGRADE} from '../../../src/run/suites.ts'

/** What the suites say of a broker. */
export type RealOutcome =
  | {end: 'caught'; by: string; suite: string}
  /** Its cluster does not come up, so there is nothing to verify. */
  | {end: 'no cluster'}
  /** No check fails, but that suite does not pass either: it could not see enough. */
  | {end: 'not green'; suite: string}
  /** `why`: they cannot see it (unseen.ts). */
  | {end: 'missed'; why?: string}

/** What it takes to build the program of a node, and to run `chronik`. */
const PARTS = [
  'bin',
  'dist',
  'labs',
  'native',
  'scripts',
  'src',
  'oclif.manifest.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
]
/** These find most in the least time. */
const FIRST = ['recovery', 'conformance', 'replication', 'metadata', 'wal', 'snapshots', 'scenarios']
export const ALL_SUITES = [...new Set([...FIRST, ...SUITES.map(suite => suite.name)])].filter(name => name !== UPGRADE)

/** A copy of the built project, whose broker is changed and then verified on real processes, as users do it. */
export class RealTrials {
  readonly #copy = mkdtempSync(join(tmpdir(), 'chronik-mutant-'))
  #isClosed = false
  #verifying: ResultPromise | undefined

  constructor(root: string) {
    for (const part of PARTS) cpSync(join(root, part), join(this.#copy, part), {recursive: true})
    symlinkSync(join(root, 'node_modules'), join(this.#copy, 'node_modules'))
  }

  /** Runs one suite after the other, until a check fails. `text` stands in the place of that file meanwhile. */
  async of({file, text}: {file: string; text: string}, suites: readonly string[] = ALL_SUITES): Promise<RealOutcome> {
    await this.#build(join(this.#copy, file), text)
    let outcome: RealOutcome = {end: 'missed'}
    for (const suite of suites) {
      const {exitCode, failed} = await this.#verify(suite)
      if (failed !== undefined) return {end: 'caught', by: failed, suite}
      if (exitCode === EXIT.environment && suite === suites[0]) return {end: 'no cluster'}
      if (exitCode !== 0 && outcome.end === 'missed') outcome = {end: 'not green', suite}
    }
    return outcome
  }

  /** A suite that is under way is interrupted: it writes into the copy until it has ended. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#verifying?.kill('SIGINT')
    await this.#verifying
    rmSync(this.#copy, {recursive: true, force: true, maxRetries: 5})
  }

  async #build(path: string, text: string): Promise<void> {
    const sound = readFileSync(path)
    writeFileSync(path, text)
    try {
      await execa(process.execPath, ['scripts/build.mjs', 'node'], {cwd: this.#copy})
    } finally {
      writeFileSync(path, sound)
    }
  }

  /** `failed`: the first check that did. */
  async #verify(suite: string): Promise<{exitCode?: number; failed?: string}> {
    const state = join(this.#copy, 'state')
    const verifying = execa(process.execPath, ['bin/run.js', 'verify', suite, '--fail-fast', '--json'], {
      cwd: this.#copy,
      env: {XDG_STATE_HOME: state},
      stdin: 'ignore',
      reject: false,
    })
    this.#verifying = verifying
    const {exitCode, stdout} = await verifying
    // What an interrupted suite says is no outcome; its caller is about to end.
    if (this.#isClosed) return new Promise(() => undefined)
    rmSync(join(state, 'chronik/runs'), {recursive: true, force: true})
    if (exitCode !== EXIT.failed) return {exitCode}
    // A line for each run: the trials are several.
    const steps = stdout.split('\n').flatMap(line => (JSON.parse(line) as Report).steps)
    return {exitCode, failed: steps.flatMap(step => step.checks).find(c => c.result === 'fail')?.check}
  }
}
