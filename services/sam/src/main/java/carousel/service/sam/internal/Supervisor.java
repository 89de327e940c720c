package carousel.service.sam.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages all supervised applications, whether from corosync.conf or added by clients. Use only on its loop. */
final class Supervisor implements Children {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** The interval at which output files are checked for size. */
    private static final long OUTPUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Surroundings surroundings;
    private final ApplicationKeys.JavaCommand java;
    private final LoopTimer output;
    private final SortedMap<String, SupervisedApplication> applications = new TreeMap<>();

    /** For each application that is stopping, its replacement, or empty if it is being removed. */
    private final Map<String, Optional<Application>> successors = new HashMap<>();

    /** The names of the applications that come from corosync.conf. */
    private final Set<String> configured = new HashSet<>();

    /** The error message for each rejected application in corosync.conf, by name. */
    private SortedMap<String, String> refused = new TreeMap<>();

    Supervisor(Surroundings surroundings, ApplicationKeys.JavaCommand java) {
        this.surroundings = surroundings;
        this.java = java;
        this.output = surroundings.loop().newTimer(this::trimOutput);
    }

    private void trimOutput() {
        applications.keySet().forEach(surroundings.host()::trimOutput);
        if (!applications.isEmpty()) {
            output.start(OUTPUT_NANOS);
        }
    }

    // ---- corosync.conf

    /**
     * Applies corosync.conf: starts new applications, stops removed ones and restarts changed ones. A running
     * application whose new settings are rejected continues with its old settings.
     */
    void configure(SamConfiguration configuration) {
        SortedMap<String, String> refusals = new TreeMap<>(configuration.refused());
        Set<String> present = new HashSet<>(refusals.keySet());
        for (Application application : configuration.applications()) {
            present.add(application.name());
            String problem = follow(application);
            if (problem != null) {
                refusals.put(application.name(), problem);
            }
        }
        refusals.forEach((name, reason) -> {
            if (!reason.equals(refused.get(name))) {
                LOG.error("The application {} is not run so: {}.", name, reason);
            }
        });
        refused = refusals;
        for (String name : List.copyOf(configured)) {
            if (!present.contains(name)) {
                LOG.info("The application {} is not configured any more.", name);
                configured.remove(name);
                succeed(name, Optional.empty());
            }
        }
    }

    /** Applies one application's settings. Returns why they are rejected, or null. */
    private @Nullable String follow(Application application) {
        String name = application.name();
        SupervisedApplication running = applications.get(name);
        Optional<Application> successor = successors.get(name);
        if (running != null && successor == null && !configured.contains(name)) {
            return "a program of this node runs another one of this name";
        }
        Optional<Application> wanted = Optional.of(application);
        boolean isThere = successor == null
                ? running != null && running.settings().equals(application)
                : successor.equals(wanted);
        String problem = isThere ? null : surroundings.host().problem(application);
        if (isThere || problem != null) {
            return problem;
        }
        configured.add(name);
        if (running == null) {
            start(application, Memory.NONE);
        } else {
            LOG.info("The application {} is started again with new settings.", name);
            succeed(name, wanted);
        }
        return null;
    }

    /**
     * Stops an application, then starts its successor, if any. If called again before it has stopped, the last call
     * wins.
     */
    private void succeed(String name, Optional<Application> successor) {
        SupervisedApplication running = applications.get(name);
        boolean isEnding = successors.put(name, successor) != null;
        if (running == null || isEnding) {
            return;
        }
        var unused = running.stop().thenRun(() -> {
            applications.remove(name);
            Memory memory = running.leave();
            Optional<Application> next = successors.remove(name);
            if (next != null && next.isPresent()) {
                start(next.get(), memory);
            }
        });
    }

    private void start(Application application, Memory memory) {
        SupervisedApplication added = new SupervisedApplication(application, surroundings, memory);
        applications.put(application.name(), added);
        added.start();
        output.start(OUTPUT_NANOS);
    }

    // ---- requests from clients and commands

    void add(Application application) {
        String name = application.name();
        if (applications.containsKey(name)) {
            throw new CorosyncException(CorosyncStatus.EXIST, "There is an application " + name + " already.");
        }
        Application checked;
        try {
            checked = ApplicationKeys.parse(ApplicationKeys.of(application), java);
        } catch (IllegalArgumentException e) {
            throw refusal(name, String.valueOf(e.getMessage()));
        }
        check(checked);
        start(checked, Memory.NONE);
    }

    private void check(Application application) {
        String problem = surroundings.host().problem(application);
        if (problem != null) {
            throw refusal(application.name(), problem);
        }
    }

    private static CorosyncException refusal(String name, String reason) {
        return new CorosyncException(
                CorosyncStatus.INVALID_PARAM, "The application " + name + " cannot be run: " + reason + ".");
    }

    CompletableFuture<Void> remove(String name) {
        SupervisedApplication application = find(name);
        if (configured.contains(name)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "The application " + name + " is in corosync.conf and goes when it is taken out there.");
        }
        succeed(name, Optional.empty());
        return application.stop();
    }

    void start(String name) {
        SupervisedApplication application = find(name);
        check(application.settings());
        application.start();
    }

    CompletableFuture<Void> stop(String name) {
        return find(name).stop();
    }

    CompletableFuture<Void> markFailed(String name) {
        return find(name).markFailed();
    }

    private SupervisedApplication find(String name) {
        SupervisedApplication application = applications.get(name);
        if (application == null) {
            String reason = refused.get(name);
            throw new CorosyncException(
                    CorosyncStatus.NOT_EXIST,
                    reason == null
                            ? "There is no application " + name + "."
                            : "The application " + name + " is not run: " + reason + ".");
        }
        return application;
    }

    List<ApplicationStatus> status() {
        SortedMap<String, ApplicationStatus> all = new TreeMap<>();
        refused.forEach((name, reason) -> all.put(name, new ApplicationStatus(name, State.FAILED, 0, 0, 0, 0, reason)));
        applications.forEach((name, application) -> {
            String reason = refused.get(name);
            ApplicationStatus status = application.status();
            all.put(
                    name,
                    reason == null
                            ? status
                            : status.withLastFailure(
                                    "goes on, other settings in corosync.conf are refused: " + reason));
        });
        return List.copyOf(all.values());
    }

    // ---- external events

    void quorumChanged(boolean isQuorate) {
        List.copyOf(applications.values()).forEach(application -> application.quorumChanged(isQuorate));
    }

    void mapChanged() {
        applications.values().forEach(SupervisedApplication::mapChanged);
    }

    @Override
    public ChildListener connected(String name, int instance, Child child) throws IOException {
        SupervisedApplication application = applications.get(name);
        Instance speaker = application == null ? null : application.instance(instance);
        if (speaker == null) {
            throw new IOException("instance " + instance + " of " + name + " is not there any more");
        }
        speaker.conversation().connected(child);
        return speaker.conversation();
    }

    /** Stops all applications. The future completes when all their processes have exited. */
    CompletableFuture<Void> stopAll(long patienceMillis) {
        successors.replaceAll((name, next) -> Optional.empty());
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        List.copyOf(applications.values()).forEach(application -> ends.add(application.stopWithin(patienceMillis)));
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
    }

    /** Releases all applications for the next supervisor. The returned state contains only JDK classes. */
    Map<String, Map<String, Object>> leave() {
        Map<String, Map<String, Object>> estate = new HashMap<>();
        applications.forEach((name, application) -> {
            Map<String, Object> plain = application.leave().plain();
            plain.put("settings", ApplicationKeys.of(application.settings()));
            // if it is being replaced or removed, the next supervisor decides its fate from corosync.conf
            plain.put("isConfigured", configured.contains(name) || successors.containsKey(name));
            estate.put(name, plain);
        });
        applications.clear();
        successors.clear();
        return estate;
    }

    /** Takes over the previous supervisor's applications. The map is empty for the node's first supervisor. */
    void resume(Map<String, Map<String, Object>> estate) {
        estate.forEach((name, plain) -> {
            try {
                Application settings = ApplicationKeys.parse(settings(plain), java);
                SupervisedApplication application = new SupervisedApplication(settings, surroundings, Memory.of(plain));
                applications.put(name, application);
                if (Boolean.TRUE.equals(plain.get("isConfigured"))) {
                    configured.add(name);
                }
                application.resume(Memory.of(plain));
            } catch (IllegalArgumentException e) {
                LOG.warn("The application {} ends with the supervisor that knew it: {}.", name, e.getMessage());
            }
        });
        surroundings.host().endStrangers(applications.keySet());
        output.start(OUTPUT_NANOS);
    }

    private static Map<String, String> settings(Map<String, Object> plain) {
        Map<String, String> keys = new HashMap<>();
        if (plain.get("settings") instanceof Map<?, ?> settings) {
            settings.forEach((key, value) -> keys.put(String.valueOf(key), String.valueOf(value)));
        }
        return keys;
    }
}
