/** A command with its whole environment. */
export interface Program {
  command: string
  args: readonly string[]
  cwd?: string
  env: NodeJS.ProcessEnv
}

/** A process that runs a node several times, one run after another. It ends when its parent does. */
export interface ReusableProcess {
  readonly pid: number | undefined
  /** False: it has ended, or must not run the node again. */
  isUsable(): boolean
  run(logFile: string): ReusedRun
  kill(): Promise<void>
}

export interface ReusedRun {
  /** `SIGKILL` after `stop`, once nothing uses the node's directory or ports. Otherwise how the process has ended. */
  ended: Promise<string>
  /** In place of a kill. Unlike a kill, it may change the node's files. */
  stop(): void
}
