// Notices that a lab has changed the files of a stopped node by its own means, such as by restoring an older copy.
import {isDown, type NodeView} from '../../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../../base/ids.ts'
import {filesBelow} from '../../disk/power-loss/undo/files-below.ts'

export class ChangedFiles {
  #listings = new Map<NodeId, string>()

  /** Call this after each action, because a power loss changes files too. */
  remember(nodes: readonly NodeView[]): void {
    this.#listings = new Map(nodes.filter(isDown).map(({dataDir, id}) => [id, listingOf(dataDir)]))
  }

  changedAmong(nodes: readonly NodeView[]): NodeId[] {
    return nodes.flatMap(node => {
      const listing = isDown(node) ? this.#listings.get(node.id) : undefined
      return listing !== undefined && listing !== listingOf(node.dataDir) ? node.id : []
    })
  }
}

function listingOf(dir: string): string {
  return JSON.stringify(filesBelow(dir).map(({mtimeMs, path, size}) => [path, size, mtimeMs]))
}
