import {type Acl, aclKey} from '../../../protocol/kafka/acl.ts'

/** The ACLs of a cluster, deduplicated and in a canonical order. */
export class AclList {
  #known = new Map<string, Acl>()
  #all: readonly Acl[] | undefined

  get all(): readonly Acl[] {
    this.#all ??= [...this.#known].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, acl]) => acl)
    return this.#all
  }

  change(remove: readonly Acl[], add: readonly Acl[]): void {
    for (const acl of remove) this.#known.delete(aclKey(acl))
    for (const acl of add) {
      const {host, operation, patternType, permission, principal, resourceName, resourceType} = acl
      // The field order is canonical too, so that snapshots are identical on all nodes.
      const kept = {resourceType, patternType, resourceName, principal, host, operation, permission}
      this.#known.set(aclKey(acl), kept)
    }
    this.#all = undefined
  }

  clear(): void {
    this.#known = new Map()
    this.#all = undefined
  }
}
