import {EXIT, type ExitCode} from '../base/errors.ts'
import {type Action, actionToCommand} from '../cluster/faults/catalogue.ts'
import {BaseCommand} from './base.ts'
import {clearLine, showWaiting} from './progress.ts'
import {failedStarts} from './refusals.ts'

/** The time allowed for the supervisor to report that it has given up. */
const RESPONSE_TIMEOUT_MS = 1_000

/** A command that sends one action to the supervisor, and prints its effects. */
export abstract class FaultCommand extends BaseCommand {
  static override strict = false
  /** What it prints if the action has found no node to act on. */
  protected readonly ifNoNode: string | undefined

  /**
   * How long the supervisor waits for the action's effects. It is shorter than the command's timeout, so that the
   * supervisor can still report the outcome.
   */
  protected get waitLimitMs(): number {
    return Math.round(this.timeoutMs * 0.8)
  }

  protected async perform(action: Action, lastsMs = 0): Promise<ExitCode> {
    const command = actionToCommand(action)
    const sofar: string[] = []
    this.onInterrupt(() => {
      const happened = sofar.length > 0 ? `completed so far: ${sofar.join('; ')}` : 'nothing has been confirmed yet'
      this.leave(EXIT.interrupted, `\nInterrupted; ${happened}. See:`, 'chronik status')
    })
    const client = await this.supervisor()
    try {
      const done = await this.within(
        client.act(action, (line, fact) => {
          if (fact.fact === 'waiting') return showWaiting(this.screen, line)
          clearLine(this.screen)
          sofar.push(line)
          this.note(line)
        }),
        command,
        Math.max(this.timeoutMs, this.waitLimitMs + RESPONSE_TIMEOUT_MS) + lastsMs,
      ).finally(() => clearLine(this.screen))
      // A terminal has already shown the progress lines.
      const shown = process.stdout.isTTY && process.stderr.isTTY && !this.quiet ? sofar : []
      const rest = done.lines.filter(line => !shown.includes(line))
      if (this.asJson) this.json({command, did: done.did, lines: done.lines})
      else if (rest.length > 0) this.out(rest.join('\n'))
      else if (done.did.length === 0 && this.ifNoNode) this.out(this.ifNoNode)
      this.next(...done.next)
      if (action.do !== 'start' && action.do !== 'restart') return EXIT.ok
      const failed = failedStarts(
        await client.snapshot(),
        done.did.map(d => d.node),
      )
      if (!this.asJson) for (const {text, next} of failed) this.err(`${text} Try:`, next)
      return failed.length > 0 ? EXIT.environment : EXIT.ok
    } finally {
      client.close()
    }
  }
}
