/** A record of a coordinator's topic, before it has a place and a time. */
export interface KeyAndValue {
  key: Uint8Array
  value?: Uint8Array
}

/** The same record without a value: what it said is forgotten. */
export function tombstone({key}: KeyAndValue): KeyAndValue {
  return {key}
}
