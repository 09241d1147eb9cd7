import {execa, type Options} from 'execa'

export interface NodeProcess {
  output(): string
  hasExited(): boolean
  stop(signal?: NodeJS.Signals): Promise<void>
}

export function startProcess(program: string, args: string[], options: Pick<Options, 'env' | 'cwd'> = {}): NodeProcess {
  const child = execa(program, args, {...options, all: true, buffer: false, reject: false, stdin: 'ignore'})
  let output = ''
  child.all.on('data', chunk => {
    output += chunk
  })
  const hasExited = (): boolean => child.exitCode !== null || child.signalCode !== null
  return {
    output: () => output,
    hasExited,
    async stop(signal = 'SIGKILL') {
      // execa's own kill() follows up with SIGKILL, which would interrupt a slow clean shutdown.
      if (child.pid && !hasExited()) process.kill(child.pid, signal)
      await child
    },
  }
}
