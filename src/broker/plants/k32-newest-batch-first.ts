import type {Plant} from './plant.ts'

export const k32: Plant = {
  id: 'K32',
  name: 'newest-batch-first',
  change: 'a fetch response lists batches in reverse order',
  caughtBy: 'order-kept',
  scenarios: ['elections', 'network'],
  parts: {partition: {served: batches => [...batches].reverse()}},
}
