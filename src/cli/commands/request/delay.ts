import {UsageError} from '../../../base/errors.ts'
import type {RequestFault} from '../../../cluster/faults/kinds/request.ts'
import {duration} from '../../base.ts'
import {RequestCommand} from '../../request-fault.ts'

export default class RequestDelay extends RequestCommand {
  static override summary = 'Deliver the next Kafka request or response of an API late.'
  static override examples = ['chronik request delay Produce --by 40s --client-id billing']
  static override usage = `${RequestCommand.usage} --by DUR`
  static override flags = {...RequestCommand.flags, by: duration({summary: 'how long the message is held'})}
  protected override readonly how = 'delay'

  protected override details({by}: {by?: number}): Partial<RequestFault> {
    if (by === undefined) throw new UsageError('Specify the delay with --by.', this.example)
    return {byMs: Math.round(by)}
  }
}
