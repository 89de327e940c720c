package carousel.itest.simulator;

import carousel.itest.simulator.check.Stream;

/** A message that others ride on. */
record CarrierMessage(Stream stream, int sender, int incarnation, int number) {}
