package carousel.api.config;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown when a configuration cannot be used. No part of it has been applied. */
public class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitStatus;

    private final boolean awaitingProvider;
    private final boolean awaitingHostName;

    @SuppressWarnings("serial") // the list is immutable and its elements are serializable
    private final List<ConfigurationProblem> problems;

    /**
     * Creates an exception that lists all problems found.
     *
     * @param exitStatus Corosync's exit status: 7 for a logging problem, otherwise 8 (config reference 3)
     * @param problems at least one problem
     */
    public ConfigurationException(int exitStatus, List<ConfigurationProblem> problems) {
        this(exitStatus, problems, false);
    }

    /**
     * Creates an exception that lists all problems found.
     *
     * @param exitStatus Corosync's exit status: 7 for a logging problem, otherwise 8 (config reference 3)
     * @param problems at least one problem
     * @param awaitingProvider see {@link #isAwaitingProvider}
     */
    public ConfigurationException(int exitStatus, List<ConfigurationProblem> problems, boolean awaitingProvider) {
        this(exitStatus, problems, awaitingProvider, false);
    }

    /**
     * Creates an exception that lists all problems found.
     *
     * @param exitStatus Corosync's exit status: 7 for a logging problem, otherwise 8 (config reference 3)
     * @param problems at least one problem
     * @param awaitingProvider see {@link #isAwaitingProvider}
     * @param awaitingHostName see {@link #isAwaitingHostName}
     */
    public ConfigurationException(
            int exitStatus, List<ConfigurationProblem> problems, boolean awaitingProvider, boolean awaitingHostName) {
        super(problems.stream().map(ConfigurationProblem::toString).collect(Collectors.joining("\n")));
        this.exitStatus = exitStatus;
        this.problems = List.copyOf(problems);
        this.awaitingProvider = awaitingProvider;
        this.awaitingHostName = awaitingHostName;
    }

    /**
     * Returns whether the only problem is a missing provider, for example of a transport. The same file is valid once a
     * bundle with that provider has started.
     */
    public boolean isAwaitingProvider() {
        return awaitingProvider;
    }

    /** Returns whether the only problem is that the local node's host name has no address yet. */
    public boolean isAwaitingHostName() {
        return awaitingHostName;
    }

    /** Returns the status with which Corosync would exit. */
    public int exitStatus() {
        return exitStatus;
    }

    /** Returns all problems, in the order of the file. */
    public List<ConfigurationProblem> problems() {
        return problems;
    }
}
