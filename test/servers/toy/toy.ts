import {defineEngine} from 'chronik/engine'

/** The smallest kind of engine: a command and a promise. */
export function toy(mode: 'sound' | 'forget' | 'nosync', damage?: string[]) {
  return defineEngine({
    command: ({id, listen, members}) => [
      'python3',
      './toy.py',
      id,
      mode,
      listen.client.port,
      ...members.map(m => m.advertise.client.port),
    ],
    durability: {acknowledged: 'fsynced'},
    skipsIdleTime: true,
    damage,
  })
}
