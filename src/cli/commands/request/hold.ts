import {RequestCommand} from '../../request-fault.ts'

export default class RequestHold extends RequestCommand {
  static override summary =
    'Hold the next Kafka request or response of an API. heal delivers it, even if its sender has given up.'
  static override examples = ['chronik request hold EndTxn', 'chronik request hold AlterPartition --leader --from 2']
  protected override readonly how = 'hold'
}
