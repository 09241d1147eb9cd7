import type {Quota, QuotaChange} from '../../../protocol/kafka/quota.ts'

/** The quotas that clients have set, in a canonical order. */
export class QuotaList {
  readonly #quotas = new Map<string, Quota>()

  get all(): readonly Quota[] {
    return [...this.#quotas].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, quota]) => quota)
  }

  change(changes: readonly QuotaChange[]): void {
    for (const {entity, key, value} of changes) {
      const id = JSON.stringify(entity.map(({name, type}) => [type, name]))
      const {[key]: _, ...others} = this.#quotas.get(id)?.values ?? {}
      const values = Object.entries(value === undefined ? others : {...others, [key]: value})
      values.sort(([a], [b]) => (a < b ? -1 : 1))
      if (values.length === 0) this.#quotas.delete(id)
      else this.#quotas.set(id, {entity, values: Object.fromEntries(values)})
    }
  }

  restore(quotas: readonly Quota[]): void {
    this.#quotas.clear()
    for (const {entity, values} of quotas)
      this.change(Object.entries(values).map(([key, value]) => ({entity, key, value})))
  }
}
