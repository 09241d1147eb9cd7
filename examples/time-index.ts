// Release 0.5.0 documented this path.
export {default} from './findings/kafka-time-index.ts'
