import type {Verb} from './verb.ts'

/** Adds the user's text to the journal. */
export const mark: Verb<'mark'> = {
  async run({text}, {journal}) {
    journal.add('mark', text)
    return {did: [], facts: [{fact: 'marked', text}]}
  },
}
