// What the remedies ask the running nodes before they change anything.
import {type Check, type Command, sh, Variable} from '../../remedies/commands.ts'

export const SET_BOOTSTRAP =
  " Set BOOTSTRAP to the address of another broker, and COMMAND_CONFIG to a client's properties if it needs them."

const BOOTSTRAP = new Variable('BOOTSTRAP')

/** The other voters without lag are a majority of all voters. */
export function hasQuorumWithout(nodeId: number | undefined): Check[] {
  const test = sh`${tool('kafka-metadata-quorum')} describe --replication |
  awk -v id=${nodeId ?? -1} '$NF == "Leader" || $NF == "Follower" {
    voters++; if ($1 != id && $(NF - 3) == 0) current++ }
    END { exit 2 * current <= voters }'`
  return [
    isInstalled('kafka-metadata-quorum'),
    {test, failure: 'The other controllers without lag are not a majority, or BOOTSTRAP does not answer.'},
  ]
}

/**
 * Other brokers lead the `damaged` partitions, without this one in the ISR. They also lead its other replicated
 * partitions, for which it stops being an eligible leader.
 */
export function othersLead(damaged: readonly string[], nodeId: number | undefined): Check[] {
  const test = sh`${tool('kafka-topics')} --describe |
  awk -v id=${nodeId ?? -1} -v damaged=${damaged.join(' ')} '
    function has(list) { return index("," list ",", "," id ",") }
    $3 != "Partition:" { next }
    $6 ~ /^[0-9]/ && !has($10) { led[$2 "-" $4]; next }
    has($8) && $8 ~ /,/ { bad++ }
    END { for (n = split(damaged, name, " "); n; n--) bad += !(name[n] in led)
      exit bad > 0 }'`
  const failure = 'A partition of this broker has no other leader, or still has it in its ISR, or BOOTSTRAP is wrong.'
  return [isInstalled('kafka-topics'), {test, failure}]
}

/** Apache's distribution names its tools with `.sh`, and Confluent's without. */
function programOf(name: string): Command {
  return sh`"$(command -v ${`${name}.sh`} > /dev/null && \techo ${`${name}.sh`} || echo ${name})"`
}

function isInstalled(name: string): Check {
  return {
    test: sh`command -v ${`${name}.sh`} > /dev/null || \tcommand -v ${name} > /dev/null`,
    failure: `${name}.sh is not on PATH.`,
  }
}

function tool(name: string): Command {
  const config = sh`\${COMMAND_CONFIG:+--command-config "$COMMAND_CONFIG"}`
  return sh`${programOf(name)} --bootstrap-server ${BOOTSTRAP} \t${config}`
}
