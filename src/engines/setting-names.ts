/** The settings that `others` does not name. A broker may accept a name with and without a prefix. */
export function withoutSettings<Value>(
  settings: Readonly<Record<string, Value>>,
  others: object = {},
): Record<string, Value> {
  const isLonger = (a: string, b: string): boolean => a.endsWith(`.${b}`) || a.endsWith(`-${b}`)
  const isGiven = (name: string): boolean =>
    Object.keys(others).some(other => name === other || isLonger(name, other) || isLonger(other, name))
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !isGiven(name)))
}
