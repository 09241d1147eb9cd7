// The script that makes the generated calls of `verify restart`, for the files that no workload uses.
import {messageOf} from '../../../../base/errors.ts'
import {SeededRandom} from '../../../../base/random.ts'
import {callTargetOf} from '../../../../lab/call-target.ts'
import {Catalogue} from '../../../../workloads/generated/catalogue.ts'
import {SequenceRun} from '../../../restart/sequence-run.ts'
import type {EngineCalls} from '../../../restart/server.ts'
import {retried} from '../../../restart/time-limit.ts'
import {Untraceable} from '../../subject.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import {countSites} from './scenario.ts'
import type {Session} from './session.ts'

export const GENERATED_SCRIPT = 'generated calls'

const SEQUENCES_PER_ROUND = 8
const ROUNDS_MAX = 5
/** Sites take a name like this for a generated one, so all scopes share theirs. */
const SCOPE_PREFIX = 'gen0x'

interface Connected {
  calls: EngineCalls
  client: unknown
  catalogue: Catalogue
}

/**
 * Adds rounds of sequences while they reach new sites. The seed is fixed, so that a regression test reaches the same
 * ones. What the calls have stored is not checked. A crash in them must not harm the node or the main topic.
 */
export async function makeGeneratedCalls(session: Session, source?: ClusterTimeline): Promise<void> {
  const {timeline} = session
  session.phase(GENERATED_SCRIPT)
  const connected = await connect(session)
  try {
    for (let sites = countSites(session), isDone = false; !isDone; ) {
      await session.interruptible(runRound(session, connected, timeline.rounds++))
      await session.write(2)
      const known = sites
      sites = countSites(session)
      isDone = source ? timeline.rounds >= source.rounds : sites === known || timeline.rounds === ROUNDS_MAX
    }
  } finally {
    await connected.calls.close?.(connected.client)
  }
}

async function runRound({ended, options}: Session, {client, catalogue}: Connected, round: number): Promise<void> {
  const nodes = options.about.replicas < 3 ? 1 : 3
  const plan = {nodes, settings: {}, restarts: ['stop'] as const}
  // A server-wide call could make the broker refuse the main topic's writes.
  const sequences = catalogue
    .generate(new SeededRandom(`${GENERATED_SCRIPT} ${round}`), plan, SEQUENCES_PER_ROUND)
    .filter(({ownsServer}) => !ownsServer)
  const runs = sequences.map((one, at) => new SequenceRun(one, round * SEQUENCES_PER_ROUND + at, nodes, SCOPE_PREFIX))
  await Promise.all(runs.map(run => run.makeRound(0, {client, catalogue, repairs: true, signal: ended})))
}

async function connect(session: Session): Promise<Connected> {
  const target = callTargetOf(() => session.cluster.lab.snapshot())
  let opened: Omit<Connected, 'catalogue'> | undefined
  try {
    const calls = await target.load()
    const client = await retried(
      session.limitMs,
      session.ended,
      signal => {
        const running = [...target.running().values()]
        return calls.connect(running[0], {running, signal})
      },
      async () => session.requireNoExit(),
    )
    opened = {calls, client}
    return {
      ...opened,
      catalogue: await Catalogue.of(calls, client),
    }
  } catch (error) {
    await opened?.calls.close?.(opened.client)
    session.options.signal.throwIfAborted()
    session.requireNoExit()
    throw new Untraceable(`the client of generatedCalls fails: ${messageOf(error)}`)
  }
}
