package carousel.service.sam.internal.application;

import carousel.api.sam.ApplicationStatus.State;

/** The state of a {@link SupervisedApplication}. */
sealed interface Life {
    /** Returns the state that the application shows. */
    State state();

    /**
     * The application has no instance. In the states PAUSING and WAITING_FOR_QUORUM, it starts again by itself.
     *
     * @param hasStartFailed whether the latest attempt could not create a process
     */
    record Idle(State state, boolean hasStartFailed) implements Life {
        Idle(State state) {
            this(state, false);
        }
    }

    /** The application has an instance, until the last process of that instance has exited. */
    sealed interface WithInstance extends Life {
        Instance instance();
    }

    /** No stop has been requested. The instance may still be ending by itself, or because it has failed its checks. */
    record Running(State state, Instance instance) implements WithInstance {}

    /**
     * A stop has been requested.
     *
     * @param next the state to enter when the instance has exited
     * @param restarts whether a start has been requested since, which follows the exit
     */
    record Stopping(State state, Instance instance, Cause cause, State next, boolean restarts) implements WithInstance {
        Stopping withRestart() {
            return new Stopping(state, instance, cause, next, true);
        }
    }

    /** The processes belong to the next supervisor, or the application has been replaced. */
    record HandedOver(State state) implements Life {}

    /** Why a stop was requested, from the mildest cause to the most serious one. */
    enum Cause {
        PLANNED,
        /** This node cannot serve the singleton, but the instance still gets the time of a planned stop. */
        GIVING_WAY,
        /** The node has a fault, or the application was marked as failed. */
        FORCED;

        Cause worse(Cause other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }
}
