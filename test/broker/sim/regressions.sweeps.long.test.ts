import {afterAll, expect, it} from 'vitest'
import {programPath} from '../../../src/base/package-root.ts'
import type {FinalCase} from '../../../src/broker/sim/at-rest.ts'
import {CLEAN_STOPS} from '../../../src/broker/sim/drills/failovers.ts'
import {LONG_REST} from '../../../src/broker/sim/drills/links.ts'
import {MOVES} from '../../../src/broker/sim/drills/moves.ts'
import {METADATA_SNAPSHOTS} from '../../../src/broker/sim/drills/segments.ts'
import {GROUP_COMMIT} from '../../../src/broker/sim/drills/writes.ts'
import {Pool} from '../../../src/broker/sim/pool.ts'
import {testCaseNamed} from '../../../src/workloads/conformance/test-cases.ts'
import {savedSchedule} from '../../helpers/saved-schedule.ts'
import {sampled} from '../../helpers/sized.ts'

// The built simulator is faster than its source under Vitest. After a change to the source, run `npm run build`.
const pool = new Pool(programPath('sim-worker'), 1)
afterAll(() => pool.close())

/** Failures that were not shrunk. `scene` runs at the end, and `control` names a harmless change to the broker. */
const FULL_LENGTH: ReadonlyArray<{title: string; schedule: string; scene?: FinalCase; control?: string}> = [
  {
    title: 'a node that died while it deleted a topic does not lead its first term again (one-leader-per-term)',
    schedule: 'crash-during-topic-deletion',
  },
  {
    title: 'writes at rest are not called late where each of them would begin a new segment (leader-elected)',
    schedule: 'segment-per-write',
    scene: testCaseNamed('a leader is killed'),
  },
  {
    title:
      'the first leader of a topic that changed while a stalled disk made its log is not accused (elected-by-majority)',
    schedule: 'topic-changed-during-disk-stall',
    scene: CLEAN_STOPS,
  },
  {
    title: 'a node that starts from its sidecars after a compaction hides no committed record (newest-value-stays)',
    schedule: 'restart-after-compaction',
    scene: MOVES,
  },
  {
    title: 'two nodes are not measured while they find out that they share no group any more (within-budgets)',
    schedule: 'nodes-without-common-group',
  },
  {
    title: 'a cluster is not at rest while a coordinator waits to send a lost marker again (leader-elected)',
    schedule: 'lost-transaction-marker',
  },
  {
    title: 'a cluster is not at rest until a transaction that its producer left open has timed out (leader-elected)',
    schedule: 'abandoned-transaction',
    scene: METADATA_SNAPSHOTS,
  },
  {
    title: 'a drill does not begin while a slow disk still creates a replica of its topic (within-budgets)',
    schedule: 'replica-created-on-slow-disk',
    scene: LONG_REST,
  },
  {
    title: 'a node with old metadata does not acknowledge a move to where the partition used to be (same-topics)',
    schedule: 'reassignment-with-stale-metadata',
  },
  {
    title: 'an observer that is removed before it hears of that gives up the partitions that it leads (leader-elected)',
    schedule: 'removed-observer-leads',
    scene: GROUP_COMMIT,
  },
  {
    title: 'a topic may be created while the nodes are asked for their topics',
    schedule: 'topic-created-during-listing',
    control: 'one-append-at-a-time',
  },
  {
    title: 'a late response may name entries that a later leader has replaced by fewer',
    schedule: 'late-response-for-replaced-entries',
  },
  {
    title: 'the visitor does not come while a disk still stalls',
    schedule: 'disk-still-stalled',
    scene: testCaseNamed('configurations are changed'),
  },
  {
    title: 'the visitor does not come before a node that was cut off has heard its leader again',
    schedule: 'leader-not-heard-yet',
    scene: testCaseNamed('topics come and go'),
  },
  {
    title: 'the visitor does not come while a node counts its disk as full, and gives away what it leads',
    schedule: 'disk-still-full',
    scene: testCaseNamed('a group changes its protocol'),
  },
  {
    title: 'the visitor leaves no transaction open for a coordinator whose clock is ahead',
    schedule: 'coordinator-clock-ahead',
    scene: testCaseNamed('all nodes die, and remember'),
  },
]

for (const {title, schedule, scene, control} of sampled(FULL_LENGTH))
  it(`sim: ${title}`, async () => {
    const task = {schedule: savedSchedule(schedule), scene: scene?.name, control}
    expect((await pool.run(task)).violations).toEqual([])
  })
