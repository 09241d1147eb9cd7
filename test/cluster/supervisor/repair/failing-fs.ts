/** The change of a file that finds `callsLeft` at 1 fails. */
export const disk = {callsLeft: 0, failsAfterEffect: false, isFull: false}

/** A replacement for `node:fs` that fails as `disk` says. */
export function failingFs(fs: typeof import('node:fs')): object {
  const changes = (['copyFileSync', 'fsyncSync', 'mkdirSync', 'renameSync', 'writeFileSync'] as const).map(name => [
    name,
    (...args: unknown[]) => {
      const call = (): unknown => Reflect.apply(fs[name], fs, args)
      if (--disk.callsLeft !== 0) return call()
      if (disk.failsAfterEffect) call()
      else if (name === 'writeFileSync') fs.writeFileSync(`${args[0]}`, '')
      throw new Error('EIO')
    },
  ])
  const statfsSync = (path: string) => ({...fs.statfsSync(path), ...(disk.isFull && {bavail: 0})})
  return {...fs, ...Object.fromEntries(changes), statfsSync}
}
