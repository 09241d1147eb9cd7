// What a member's files show despite their damage: the members of the cluster, and the end of the WAL.
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import type {Member} from './member.ts'
import {memberChange, type Peer} from './requests.ts'
import {scanSegments} from './segments.ts'

export interface WalSurvey {
  /** By id. Undefined: neither the database nor the WAL has all of them. */
  members?: Map<string, Peer>
  /** The highest index that any valid record names, also after damage. */
  lastIndex: number
  /** A valid record is followed by the preallocated space of the last segment, so no later entry is missing. */
  hasEnd: boolean
}

export function surveyWal({segments, database, tail}: Member): WalSurvey {
  const changes: Array<{index: number; id: string; peer?: Peer}> = []
  const stored = database && !database.damage && database.peers.size > 0 ? database : undefined
  let base = stored && {index: stored.consistentIndex, ids: [...stored.peers.keys()]}
  const tailBytes = (tail && linkedFiles.stat(tail)?.size) || 0
  let lastIndex = 0
  let hasEnd = false
  for (const {content, file, at, bytes} of scanSegments(segments)) {
    hasEnd = content.kind !== 'damage' && file === tail && at + bytes < tailBytes
    if (content.kind === 'state') lastIndex = Math.max(lastIndex, content.commit)
    if (content.kind === 'snapshot' && !stored && (content.index === 0 || content.voters.length > 0))
      base = {index: content.index, ids: content.voters}
    if (content.kind !== 'entry') continue
    lastIndex = Math.max(lastIndex, content.index)
    const change = memberChange(content)
    if (change) changes.push({index: content.index, ...change})
  }
  const described = (id: string): Peer => stored?.peers.get(id) ?? changes.findLast(one => one.id === id)?.peer ?? {}
  const members = new Map(base?.ids.map(id => [id, described(id)]))
  for (const {id, peer} of changes.filter(({index}) => base && index > base.index))
    if (peer) members.set(id, {name: peer.name ?? members.get(id)?.name, urls: peer.urls})
    else members.delete(id)
  return {members: members.size > 0 ? members : undefined, lastIndex, hasEnd}
}
