import {Flags, type Interfaces} from '@oclif/core'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {nodeClock} from '../../../base/io/node/clock.ts'
import {oneLine} from '../../../base/one-line.ts'
import {NoResponse} from '../../../protocol/client/connection.ts'
import {describeQuorum, type Quorum, type QuorumReplica} from '../../../protocol/client/quorum.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {type Endpoints, KafkaCommand, refused} from '../../kafka.ts'

const REQUEST_TIMEOUT_MS = 2_000
const RETRY_MS = 50

export default class QuorumDescribe extends KafkaCommand {
  static override summary = 'Describe the metadata quorum in the format of kafka-metadata-quorum.'
  static override description =
    "Sends DescribeQuorum to the nodes until the leader responds. Offsets are Raft indexes; the log end offset and high watermark are exclusive. Ids are broker ids, even where chronik's node numbers are one higher."
  static override usage = '[--status|--replication]'
  static override examples = ['chronik quorum describe', 'chronik quorum describe --replication']
  static override flags = {
    status: Flags.boolean({
      summary: 'show leader, epoch, high watermark and lag (default)',
      exclusive: ['replication'],
    }),
    replication: Flags.boolean({summary: 'show one line per replica'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof QuorumDescribe.flags>): Promise<void> {
    const snapshot = await this.cluster()
    const quorum = await this.waitingFor('a leader of the metadata quorum', this.#describe(snapshot))
    const clusterId = snapshot.attached ? await this.#reportedId(snapshot) : snapshot.clusterId
    if (this.asJson) this.json({clusterId, ...quorum})
    else this.verbatim(flags.replication ? replication(quorum) : status(quorum, clusterId))
  }

  #reportedId(snapshot: Endpoints): Promise<string> {
    return this.withClient(snapshot, async cluster => {
      await this.topics(cluster, [])
      return oneLine(cluster.clusterId ?? '')
    })
  }

  /** Tries the nodes in turn, repeatedly: only the leader can describe the quorum, and it may be changing. */
  async #describe(snapshot: Endpoints): Promise<Quorum> {
    const cluster = this.clientOf(snapshot)
    const until = nodeClock.monotonicMs() + this.timeoutMs
    try {
      while (nodeClock.monotonicMs() < until) {
        for (const _ of snapshot.bootstrap) {
          const left = Math.max(1, until - nodeClock.monotonicMs())
          try {
            const quorum = await describeQuorum(cluster.any(), Math.min(REQUEST_TIMEOUT_MS, left))
            if (typeof quorum !== 'number') return quorum
            if (quorum === KafkaError.CLUSTER_AUTHORIZATION_FAILED)
              throw refused('CLUSTER_AUTHORIZATION_FAILED', 'it needs the Describe permission on the cluster')
          } catch (error) {
            if (!(error instanceof NoResponse)) throw error
          }
        }
        await cluster.pause(RETRY_MS)
      }
    } finally {
      cluster.close()
    }
    throw new ChronikError(
      'CHRONIK_NO_LEADER',
      EXIT.labState,
      'No node reports being the leader of the metadata quorum.',
      {
        next: 'chronik status',
      },
    )
  }
}

/** Kafka prints a UUID as base64url without padding. */
function uuid(hex: string): string {
  return Buffer.from(hex, 'hex').toString('base64url')
}

function status(quorum: Quorum, clusterId: string): string {
  const leader = quorum.voters.find(v => v.node === quorum.leader)
  const followers = [...quorum.voters, ...quorum.observers].filter(v => v.node !== quorum.leader)
  const lag = leader ? Math.max(0, ...followers.map(f => leader.logEndOffset - f.logEndOffset)) : -1
  const behind = Math.min(...followers.map(f => f.lastCaughtUpMs))
  const lagMs = !leader || behind < 0 ? -1 : followers.length === 0 ? 0 : Math.max(0, leader.lastCaughtUpMs - behind)
  const named = (replicas: readonly QuorumReplica[]): string =>
    JSON.stringify(
      replicas.map(r => {
        const listeners = quorum.nodes.find(n => n.node === r.node)?.listeners ?? []
        const endpoints = listeners.map(l => `${l.name}://${l.host}:${l.port}`)
        return {id: r.node, directoryId: uuid(r.directoryId), ...(endpoints.length > 0 ? {endpoints} : {})}
      }),
    )
  const fields: Array<[string, string | number]> = [
    ['ClusterId', clusterId],
    ['LeaderId', quorum.leader],
    ['LeaderEpoch', quorum.epoch],
    ['HighWatermark', quorum.highWatermark],
    ['MaxFollowerLag', lag],
    ['MaxFollowerLagTimeMs', lagMs],
    ['CurrentVoters', named(quorum.voters)],
    ['CurrentObservers', named(quorum.observers)],
  ]
  return fields.map(([name, value]) => `${`${name}:`.padEnd(24)}${value}`).join('\n')
}

function replication(quorum: Quorum): string {
  const leader = quorum.voters.find(v => v.node === quorum.leader)
  const words = (r: QuorumReplica, word: string): string =>
    [
      r.node,
      uuid(r.directoryId),
      r.logEndOffset,
      leader ? leader.logEndOffset - r.logEndOffset : -1,
      r.lastFetchMs,
      r.lastCaughtUpMs,
      word,
    ].join('\t')
  const head = 'NodeId\tDirectoryId           \tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimestamp\tStatus'
  return [
    head,
    ...quorum.voters.filter(v => v.node === quorum.leader).map(v => words(v, 'Leader')),
    ...quorum.voters.filter(v => v.node !== quorum.leader).map(v => words(v, 'Follower')),
    ...quorum.observers.map(o => words(o, 'Observer')),
  ].join('\n')
}
