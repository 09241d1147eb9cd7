import {RequestCommand} from '../../request-fault.ts'

export default class RequestDrop extends RequestCommand {
  static override summary = 'Drop the next Kafka request or response of an API, and close its connection.'
  static override examples = ['chronik request drop Produce --response', 'chronik request drop Fetch 1 --from nodes']
  protected override readonly how = 'drop'
}
