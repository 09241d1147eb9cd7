// Settings that make Kafka's background work frequent.

export const MAINTENANCE_SETTINGS = {
  'log.roll.ms': '1500',
  'log.initial.task.delay.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
  'log.segment.delete.delay.ms': '500',
  'log.flush.offset.checkpoint.interval.ms': '2000',
  'log.flush.start.offset.checkpoint.interval.ms': '2000',
}

export const VARIED_SETTINGS = {
  ...Object.fromEntries(Object.entries(MAINTENANCE_SETTINGS).map(([name, value]) => [name, [value]])),
  'log.index.interval.bytes': ['1'],
  'metadata.log.max.snapshot.interval.ms': ['1000'],
  'replica.high.watermark.checkpoint.interval.ms': ['200'],
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': ['500'],
}
