package carousel.itest.simulator;

import carousel.itest.simulator.check.Stream;

/** Identifies a message of the simulated ring to which the simulator attaches the messages of hosted services. */
record CarrierMessage(Stream stream, int sender, int incarnation, int number) {}
