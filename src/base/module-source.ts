/**
 * Returns an expression that evaluates to a copy of a module, for a script that runs without chronik. The module must
 * import only types, and declare nothing but exported functions. The copy keeps working if a bundler has renamed the
 * functions. This works in the suite host, but not in the bundle of the CLI, where `keepNames` adds calls of a helper.
 */
export function sourceOfModule(module: Readonly<Record<string, (...args: never[]) => unknown>>): string {
  const functions = Object.entries(module)
  const exported = functions.map(([name, declared]) => `${name}: ${declared.name}`).join(', ')
  return `(() => {\n${functions.map(([, declared]) => String(declared)).join('\n')}\nreturn {${exported}}\n})()`
}
