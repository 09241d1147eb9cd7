import {ANOTHER_DISK, type ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {oneLine} from '../base/one-line.ts'
import {shellWord} from '../base/shell-word.ts'

interface Refusal {
  text: string
  /** The command that fixes or shows the problem. */
  next: string
}

/** Why nodes that were just started do not serve: they have crashed, or refuse their data. */
export function failedStarts(s: ClusterSnapshot, nodes: readonly number[]): Refusal[] {
  const crashed = s.nodes.filter(n => n.state === 'CRASHED' && nodes.includes(n.id))
  return [
    ...crashed.map(({id}) => ({text: `n${id} crashed after its start.`, next: `chronik logs ${id}`})),
    ...refusals(s, nodes),
  ]
}

/** Why nodes (all, or only `nodes`) are in the state `refused`. */
export function refusals(s: ClusterSnapshot, nodes?: readonly number[]): Refusal[] {
  const serving = s.leader === 0 ? 0 : s.nodes.filter(n => n.state === 'up').length
  const others =
    serving === 0
      ? ''
      : serving === 1
        ? ' The other node is serving.'
        : ` The other ${serving === 2 ? 'two' : serving} nodes are serving.`
  return s.nodes
    .filter(n => n.state === 'refused' && (nodes?.includes(n.id) ?? true))
    .flatMap(n => {
      if (n.detail === ANOTHER_DISK)
        return [
          {
            text: `n${n.id} restarted with a different disk (directory ${(n.live?.directoryId ?? '').slice(0, 8)}): its peers reject it.${others}`,
            next: `chronik cluster replace ${n.id}`,
          },
        ]
      return (n.live?.refused ?? []).map(({group, file, at, why}) => {
        const path = file.startsWith('/') ? file : `${n.dataDir}/${file}`
        const name = file.slice(file.lastIndexOf('/') + 1)
        return {
          text: `n${n.id} refuses to open ${oneLine(group)}: ${oneLine(name)}@${at} ${oneLine(why)}.${others}`,
          next: serving === 0 ? `chronik wal dump ${shellWord(path)} --at ${at} --hex` : `chronik repair ${n.id}`,
        }
      })
    })
}
