/**
 * How many CPUs the tests may use. Call it after the set-up: the function that reads a container's quota is in TypeScript.
 * @returns {Promise<number>}
 */
export async function usableCpus() {
  const {tsImport} = await import('tsx/esm/api')
  const {cpusAllowed} = await tsImport('../../src/base/io/node/cpus-allowed.ts', import.meta.url)
  return cpusAllowed()
}
