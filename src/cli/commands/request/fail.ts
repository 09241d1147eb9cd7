import {Flags, type Interfaces} from '@oclif/core'
import {UsageError} from '../../../base/errors.ts'
import {kafkaError} from '../../../cluster/faults/errors/error-names.ts'
import type {RequestFault} from '../../../cluster/faults/kinds/request.ts'
import {integer} from '../../base.ts'
import {RequestCommand} from '../../request-fault.ts'

export default class RequestFail extends RequestCommand {
  static override summary = 'Answer the Kafka requests of an API with an error, until the fault is healed.'
  static override examples = [
    'chronik request fail Produce --error MESSAGE_TOO_LARGE -t orders --count 1',
    'chronik request fail OffsetCommit --error NOT_COORDINATOR --probability 0.2',
  ]
  static override usage = `${RequestCommand.usage} --error NAME [-t T [--partition P]] [--count N] [--probability P]`
  static override flags = {
    ...RequestCommand.flags,
    error: Flags.string({helpValue: 'NAME', summary: "an error name of Kafka's protocol, or its code"}),
    topic: Flags.string({char: 't', helpValue: 'T', summary: 'fail only this topic; role flags refer to it too'}),
    partition: integer({helpValue: 'P', max: 2_147_483_647, summary: 'fail only this partition of --topic'}),
    count: integer({helpValue: 'N', min: 1, summary: 'end the fault after this many failed requests'}),
    probability: Flags.string({helpValue: 'P', summary: 'chance that a matching request fails (default: 1)'}),
    response: Flags.boolean({summary: 'let the broker execute the request, and fail only its response'}),
  }
  protected override readonly how = 'fail'

  protected override details(flags: Interfaces.InferredFlags<typeof RequestFail.flags>): Partial<RequestFault> {
    const {error, topic, partition, count} = flags
    if (error === undefined) throw new UsageError('Specify the error with --error.', this.example)
    // Reports a misspelled name even if no cluster runs.
    kafkaError(error)
    const probability = flags.probability === undefined ? undefined : Number(flags.probability)
    if (probability !== undefined && !(probability > 0 && probability <= 1))
      throw new UsageError('--probability takes a number above 0 and at most 1, such as 0.2.')
    return {error, topic, partition, count, probability}
  }
}
