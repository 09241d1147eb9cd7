// A worker of the simulator that runs every mutant.
import './put-in-force.ts'
import '../../../src/broker/programs/sim-worker.ts'
