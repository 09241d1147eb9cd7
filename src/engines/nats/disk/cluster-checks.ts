// What the remedies ask the running servers before they change anything.
import {type Check, type Command, isInstalled, sh, Variable} from '../../remedies/commands.ts'

export const NATS_URL = new Variable('NATS_URL')
/** The default context of nats may name another cluster. */
export const NATS = sh`nats --server ${NATS_URL}`
/** Only the leader of the metadata answers this. */
export const STREAM_NAMES = sh`${NATS} stream ls --names`

export const HAS_METADATA_LEADER: Check[] = [
  isInstalled('nats'),
  {test: sh`${STREAM_NAMES} > /dev/null`, failure: 'JetStream does not answer at NATS_URL, or has no leader.'},
]

/** While this server is stopped, a leader has a majority of the other replicas. The name of a group is unique. */
export function hasLeader(group: string, streams: readonly string[]): Check {
  const test = sh`for stream in ${streams}; do
    ${request(sh`STREAM.INFO."$stream"`)}
    ${request(sh`CONSUMER.LIST."$stream"`)}
  done | grep -F ${`"raft_group":"${group}","leader":"`} > /dev/null`
  return {test, failure: `The other replicas of the Raft group ${group} have no leader.`}
}

/** A restored stream needs as many servers as the deleted one had. A stream that does not exist needs no deletion. */
export function hasNoOfflineReplica(stream: string): Check {
  const test = sh`info=$(${request(sh`STREAM.INFO.${stream}`)}) &&
  case $info in '' | *'"offline":true'*) false;; esac`
  return {test, failure: `A server of the stream ${stream} is offline.`}
}

function request(subject: Command): Command {
  return sh`${NATS} request --raw '$JS.API.'${subject} '{}'`
}
