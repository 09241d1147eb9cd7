import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {LabRun} from '../../src/lab/lab-run.ts'
import {about} from '../checks/evidence.ts'

type Options = ConstructorParameters<typeof LabRun>[0]

/** A run without a cluster. It has only the parts that are given. */
export function fakeRun(parts: Partial<Options>): LabRun {
  return new LabRun({
    seed: 1,
    signal: new AbortController().signal,
    book: new EvidenceBook(() => performance.now()),
    about: () => about,
    again: '',
    title: 'a lab',
    failFast: false,
    emit: () => undefined,
    ...parts,
  } as Options)
}
