/** A record of a coordinator's topic, before it has an offset and a timestamp. */
export interface KeyAndValue {
  key: Uint8Array
  value?: Uint8Array
}

export function tombstone({key}: KeyAndValue): KeyAndValue {
  return {key}
}
