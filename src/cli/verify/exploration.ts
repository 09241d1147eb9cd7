// Sets up the search of `explore` for `verify all --for`.

import {oneLine} from '../../base/one-line.ts'
import {contractOf} from '../../engines/index.ts'
import {WORD} from '../../report/text.ts'
import {REQUIRED_LEADER_CHANGES, SHARES} from '../../run/batch/exploration.ts'
import {jobsOf} from '../../run/batch/schedule.ts'
import type {ScheduleFinding} from '../../run/explore/finding.ts'
import {LabRunner, type Subject} from '../../run/explore/runner.ts'
import {Search} from '../../run/explore/search.ts'
import {searchSpaceOf} from '../../run/explore/space.ts'
import {drawSeed} from '../../run/run.ts'
import type {VerifyFlags} from './flags.ts'

/** Even a heavy broker mostly waits under these faults, so this many times the usual runs may share idle CPUs. */
const OVERCOMMIT = 4

export interface SearchHost {
  subject: Subject
  flags: VerifyFlags
  forMs: number
  /** The folder for the findings. */
  outDir: string
  note(text: string): void
  found(finding: ScheduleFinding): void
}

export async function searchOfVerify(host: SearchHost): Promise<{runner: LabRunner; search: Search}> {
  const {flags, forMs, found, note, outDir, subject} = host
  const space = await searchSpaceOf(subject, 'default')
  const runner = new LabRunner(subject, () => undefined)
  const search = new Search(runner, {
    space,
    outDir,
    seed: flags.seed ?? drawSeed(),
    // The other work needs CPUs too, so a second run starts only while one is idle.
    jobs: {min: 1, max: flags.jobs ?? jobsOf(contractOf(subject), OVERCOMMIT).max},
    shard: {index: 1, count: 1},
    runsMax: Number.POSITIVE_INFINITY,
    leaderChangesMin: REQUIRED_LEADER_CHANGES,
    failFast: flags['fail-fast'] === true,
    waived: flags.waive,
    shrinkMs: SHARES.shrinking * forMs,
    replays: 0,
    reducesLossFirst: false,
    found: (_, finding) => found(finding),
    suspected: text => note(`explore repeats a run to confirm this: ${oneLine(text)}`),
    warn: text => {
      // Each suite shows the warnings about the settings.
      if (!text.startsWith(WORD.warning)) note(text)
    },
    progress: () => undefined,
    reduced: () => undefined,
  })
  return {runner, search}
}
