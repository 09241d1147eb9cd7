import type {Requester} from '../../../base/contracts/action.ts'
import {describeFact} from '../../../base/contracts/describe-facts.ts'
import type {ActionOutcome, Fact} from '../../../base/contracts/fact.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {DiskReader} from '../../../engines/disk/reader.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {damageFile, undoDamage} from './damage-file.ts'
import {chooseFile} from './damage-target.ts'

interface Where {
  dir: string
  journal: Journal
}

/** Damages one file on each node. Does nothing if any of them runs: it has the file open, and may have cached it. */
export function damageNodes(
  who: readonly NodeHandle[],
  action: Extract<Action, {do: 'damage'}>,
  by: Requester,
  {dir, journal}: Where,
  reader: DiskReader | undefined,
): ActionOutcome {
  const running = who.find(n => n.running)
  if (running) {
    const {node} = running.config
    throw new ChronikError(
      'CHRONIK_RUNNING',
      EXIT.labState,
      `n${node} is ${running.state}: stop it before damaging its files.`,
      {next: `chronik kill ${node}`},
    )
  }
  const {how, path, byte} = action
  const done: ActionOutcome = {did: [], facts: []}
  for (const n of who) {
    const {node, dataDir} = n.config
    const file = chooseFile(dataDir, {group: action.who.group, path}, reader)
    const damage = damageFile(dir, node, file, how, byte, journal.number + 1)
    const fact: Fact = {fact: 'damaged', node, damage}
    const [line] = describeFact(fact)
    const event = journal.add('fault', `${line} by ${by.name} (pid ${by.pid})`, {
      node,
      data: {action: 'damage', ...damage},
    })
    done.did.push({node, outcome: 'applied', effect: `damaged: ${how}`, note: damage.kept, event: event.number})
    done.facts.push(fact)
  }
  return done
}

/** Reverts the file damage on those of these nodes that are down. */
export function undoDamages(who: readonly NodeHandle[], by: Requester, {dir, journal}: Where): Fact[] {
  return who
    .filter(n => !n.running)
    .flatMap(n => {
      const {node} = n.config
      const facts = undoDamage(dir, node)
      for (const fact of facts) journal.add('healed', `${describeFact(fact)}, by ${by.name} (pid ${by.pid})`, {node})
      return facts
    })
}
