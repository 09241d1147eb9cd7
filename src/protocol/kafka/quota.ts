/** The entity of a quota: `user`, `client-id` or `ip`, sorted by type. Without a name, it is the default entity. */
export type QuotaEntity = ReadonlyArray<{type: string; name: string | null}>

/** The quotas of one entity, by Kafka's names, such as `producer_byte_rate`. */
export interface Quota {
  entity: QuotaEntity
  values: Readonly<Record<string, number>>
}

/** Without a value, it is removed. */
export interface QuotaChange {
  entity: QuotaEntity
  key: string
  value?: number
}
