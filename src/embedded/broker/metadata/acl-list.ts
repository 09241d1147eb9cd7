import {type Acl, aclKey} from '../../../formats/acl.ts'

/** The access control lists of a cluster, each of them once, in an order that does not depend on who came first. */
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
      // In one order of fields, too: a snapshot is the same bytes everywhere.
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
