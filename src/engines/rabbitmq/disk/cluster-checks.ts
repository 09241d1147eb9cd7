// What the remedies ask the running nodes before they change anything.
import {shellWord} from '../../../base/shell-word.ts'
import {type Check, Command, isInstalled, sh, Variable} from '../../remedies/commands.ts'

export const OTHER_NODE = new Variable('OTHER_NODE')
/** An Erlang list, with one node in each line. */
export const MEMBERS = evaluate('rabbit_nodes:list_members().')

export interface Queue {
  vhost: string
  name: string
}

/** Matches the node in the output of `MEMBERS`. */
export function memberPattern(node: string): Command {
  return sh`-E -e ${`(^|[[, '])${node.replaceAll('.', '\\.')}([], ']|$)`}`
}

export function isMember(node: string): Check {
  const test = sh`${MEMBERS} |\n  grep ${memberPattern(node)} > /dev/null`
  return {test, failure: `OTHER_NODE is not in a cluster with ${node}.`}
}

/** The other nodes that run are a majority of all members. With `all`, none of them is down. */
export function othersRun(node: string, which: 'majority' | 'all'): Check[] {
  const own = `[list_to_atom(${JSON.stringify(node)})]`
  const expression = [
    `Members = rabbit_nodes:list_members(), Own = ${own},`,
    'Running = rabbit_nodes:list_running() -- Own,',
    ...(which === 'all' ? ['[] = (Members -- Own) -- Running,'] : []),
    'true = 2 * length(Running) > length(Members).',
  ]
  const failure =
    which === 'all' ? 'Another node is down, or they are no majority.' : 'The other nodes are no majority.'
  return [isInstalled('rabbitmqctl'), {test: sh`${evaluate(...expression)} > /dev/null`, failure}]
}

/**
 * Another replica leads the queue, and the others that follow it make a majority. The table is parsed, because the
 * command's CSV formatter fails on these rows. Its first and third fields are borders.
 */
export function hasMajorityWithout(node: string, {vhost, name}: Queue): Check {
  const test = sh`rabbitmq-queues -n ${node} -q quorum_status -p ${vhost} ${name} |
  awk -v node=${node} '$2 !~ /@/ { next } { all++ } $2 == node { next }
    $4 == "leader" { leader++ } $4 == "leader" || $4 == "follower" { up++ }
    END { exit !leader || 2 * up <= all }'`
  return {test, failure: `The other replicas of ${name} have no leader, or are no majority.`}
}

function evaluate(...lines: string[]): Command {
  const expression = new Command(shellWord(lines.join('\n    ')))
  return sh`rabbitmqctl -n ${OTHER_NODE} eval \t${expression}`
}
