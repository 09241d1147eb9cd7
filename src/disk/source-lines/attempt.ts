/** Returns undefined if `read` throws. Source lines only add to a finding, so a lookup goes on with its next source. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
