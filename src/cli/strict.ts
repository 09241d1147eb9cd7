import {Flags, type Interfaces} from '@oclif/core'

export function strictFlag(): Interfaces.BooleanFlag<boolean> {
  return Flags.boolean({summary: 'exit 3 if required work is open, even where --for or --shard allows that'})
}
