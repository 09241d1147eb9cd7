/** The steps of `chronik verify app`: the name for `--steps`, and the title in the report. */
export const APP_STEPS = {
  quiet: 'no faults',
  broker: 'a broker is killed',
  leaders: 'each leader is killed',
  isolate: 'a leader is isolated',
  rolling: 'rolling restart',
  all: 'all brokers restart',
  cut: 'the network is cut',
  refuse: 'writes are refused',
  retry: 'a response is lost',
  slow: 'the network is slow',
  crash: 'an instance is killed',
  sleep: 'an instance is paused',
  scale: 'an instance is added',
  first: 'a crash before any commit',
  reject: 'writes fail for good',
  random: 'random faults',
  again: 'no faults again',
  final: 'final values are compared',
} as const

export type AppStep = keyof typeof APP_STEPS
