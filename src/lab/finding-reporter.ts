// Turns a failure into a finding, for every search and every run: it writes the folder, and applies the accepted list.
import {join} from 'node:path'
import type {AcceptedList, Signature} from '../base/contracts/accepted-findings.ts'
import type {Finding, FindingCase} from '../base/contracts/finding.ts'
import {type FindingFiles, type FindingHost, isWritten, writeFinding} from '../base/finding/folder.ts'
import {withAcceptance} from '../checks/accepted-findings.ts'
import type {Judgement} from '../checks/verdict.ts'

export interface ReportingHost extends FindingHost {
  runDir: string
  /** How a command names that folder, if not by its path. */
  shownDir?: string
  accepted?: AcceptedList
}

/** The paths of a finding's files, relative to the run's folder. */
export type SavedFiles = Pick<Finding, 'dir' | 'test'>

export type NewFinding = FindingCase & Pick<Finding, 'name'> & {saved?: SavedFiles; signature?: Signature}

export class FindingReporter {
  readonly #host: ReportingHost

  constructor(host: ReportingHost) {
    this.#host = host
  }

  /** Writes or replaces the files of a finding. Undefined if that has failed, which must not prevent its verdict. */
  save(dir: string, files: FindingFiles): SavedFiles | undefined {
    const path = join(this.#host.runDir, dir)
    const isSaved = isWritten(() => writeFinding(path, files, this.#host))
    return isSaved ? {dir, test: files.test && dir + files.test.extension} : undefined
  }

  /** Only a failure has a signature, by which the list may accept it. */
  report<T extends Judgement>(judgement: T, {saved, signature, ...found}: NewFinding): T {
    const reported = this.withFiles({...judgement, finding: {...found, consequences: []}}, saved)
    return judgement.result === 'fail' ? withAcceptance(reported, signature, this.#host.accepted) : reported
  }

  /** Adds the files to a finding, and says where they are. */
  withFiles<T extends Judgement>(judgement: T, saved: SavedFiles | undefined): T {
    if (!saved || !judgement.finding) return judgement
    const {dir, test} = saved
    const {rerun, runDir, shownDir = runDir} = this.#host
    const lines = [
      {label: 'files', text: `bug report in ${dir}${test ? '; regression test:' : ''}`},
      ...(test ? [{label: 'see', text: rerun(join(shownDir, test))}] : []),
    ]
    return {...judgement, finding: {...judgement.finding, ...saved}, lines: [...judgement.lines, ...lines]}
  }
}
