import {Flags, type Interfaces} from '@oclif/core'
import {type ExitCode, UsageError} from '../base/errors.ts'
import type {RequestFault} from '../cluster/faults/kinds/request.ts'
import {kafkaApi} from '../protocol/kafka/api-names.ts'
import {duration, integer} from './base.ts'
import {FaultCommand} from './fault.ts'
import {nodeFlags, nodeOf, selectorOf} from './nodes.ts'

/** What the `request` commands have in common: how they select a message. */
export abstract class RequestCommand extends FaultCommand {
  static override usage = 'API [NODES] [--response] [--from SENDER] [--client-id ID] [--skip N] [--for DUR]'
  static override flags = {
    ...nodeFlags,
    response: Flags.boolean({summary: 'act on the response instead of the request'}),
    from: Flags.string({helpValue: 'SENDER', summary: 'sender of the request: clients (default), nodes, or a node id'}),
    'client-id': Flags.string({helpValue: 'ID', summary: 'match only requests with this client.id'}),
    skip: integer({helpValue: 'N', summary: 'let this many matching messages pass first'}),
    for: duration({summary: 'heal the fault after this duration'}),
  }

  protected abstract readonly how: RequestFault['how']

  protected get example(): string {
    return String(this.ctor.examples[0])
  }

  /** The fields that only this command has. */
  protected details(_flags: object): Partial<RequestFault> {
    return {}
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof RequestCommand.flags>): Promise<ExitCode> {
    const {how} = this
    const command = `request ${how}`
    const [api, ...nodes] = this.words
    const {from, response, skip} = flags
    if (api === undefined) throw new UsageError('Specify a Kafka API.', this.example)
    // Reports a misspelled name even if no cluster runs.
    kafkaApi(api)
    const details = this.details(flags)
    const who = selectorOf(nodes, flags, command)
    if (flags.topic !== details.topic && !(who && 'role' in who))
      throw new UsageError(
        '--topic selects a node together with a role, such as --leader. It does not filter requests.',
      )
    return this.perform({
      do: 'request',
      how,
      api,
      who,
      from: senderOf(from, command),
      response,
      clientId: flags['client-id'],
      skip,
      ...details,
      forMs: flags.for,
    })
  }
}

function senderOf(text: string | undefined, command: string): RequestFault['from'] {
  if (text === undefined || text === 'clients' || text === 'nodes') return text
  if (!/\d/.test(text)) throw new UsageError('--from takes clients, nodes or a node id.')
  return nodeOf(text, command)
}
