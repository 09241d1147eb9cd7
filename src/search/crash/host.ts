// The run that a search is part of: the user's choices, and where the results go.
import type {CrashCoverage} from '../../base/contracts/crash-search.ts'
import type {FileSystemModel} from '../../base/contracts/power-loss.ts'
import type {Judgement} from '../../checks/verdict.ts'
import type {EntryOptions} from './finding/entries.ts'
import type {TitledJudgement} from './finding/verdict.ts'

export interface SearchHost extends EntryOptions {
  signal: AbortSignal
  /** The user's time limit. */
  forMs?: number
  /** The search is the main part of a command that ends at this time, which replaces `forMs`. */
  endsAtWallMs?: number
  /** Optional work has to end by this earlier time. */
  optionalEndsAtWallMs?: number
  shard?: CrashCoverage['shard']
  /** The first failure ends the search. */
  failFast?: boolean
  fileSystem?: FileSystemModel
  /** The program may lose all its data, so the test need not reject an emptied disk. */
  allowsDataLoss?: boolean
  /** Every speed-up is off. */
  noShortcuts?: boolean
  /** A file that the program moves into its directory comes from the same file system. */
  sameFileSystem?: boolean
  /** The number of workers. By default, it is what fits the CPUs and the memory. */
  jobs?: number
  /** The keys of the wider searches that earlier regression tests of the same command line have passed. */
  passedSearches?: readonly string[]
  /** `number`: the one that `show` has given it. */
  judged(title: string, judgement: Judgement, number?: string): void
  /** Prints a verdict that is not final yet. Returns its number, which is new unless one is given. */
  show?(title: string, judgement: Judgement, number?: string): string | undefined
  note(text: string): void
  time(name: string, ms: number): void
  emit(
    line:
      | {say: 'progress' | 'suspect'; text: string}
      | {say: 'widerSearch'; key: string}
      | {say: 'extend'; ms: number}
      | {say: 'search'; coverage: CrashCoverage; pending: TitledJudgement[]},
  ): void
}
