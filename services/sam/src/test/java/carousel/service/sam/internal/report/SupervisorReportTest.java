package carousel.service.sam.internal.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.Candidacy;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SupervisorReportTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "db1", 2, "db3"));
    private static final ServiceId WEB = new ServiceId(ServiceId.Kind.SINGLETON, "web");

    private final SortedMap<String, String> keys = new TreeMap<>();
    private MaintenanceState maintenance = MaintenanceState.NONE;
    private Map<String, String> hostProblems = Map.of();
    private Optional<Problem> earlierFailure = Optional.empty();

    static List<String> summary(List<Problem> problems) {
        return problems.stream()
                .map(problem -> (problem.severity() + " " + problem.kind() + " " + problem.subject()).strip())
                .toList();
    }

    private static ApplicationStatus singleton(State state, int ownerId) {
        return new ApplicationStatus("web", state, 1, 0, 0, 0, "", "", new SingletonStatus(ownerId, 0, "Why."));
    }

    private SupervisorReport report(List<Problem> faults, ApplicationStatus... applications) {
        return new SupervisorReport(
                new ServiceReport.Query(1, NAMES, keys, maintenance, true), List.of(applications), faults);
    }

    private List<Problem> problems(ApplicationStatus... applications) {
        ServiceReport report = report(List.of(), applications).build();
        return Stream.concat(report.shared().stream(), report.own().stream()).toList();
    }

    private List<String> summary(ApplicationStatus... applications) {
        return summary(problems(applications));
    }

    @Test
    void anApplicationThatDoesNotRunIsAFaultInEveryState() {
        for (State state : EnumSet.complementOf(EnumSet.of(State.RUNNING, State.STARTING, State.STANDBY))) {
            List<Problem> found = problems(new ApplicationStatus("db", state, 1, 0, 0, 0, "exit status 3", "", null));
            assertEquals(1, found.size(), state::toString);
            assertTrue(found.get(0).isFault() && found.get(0).message().contains("exit status 3"), found::toString);
        }
        assertEquals(
                List.of(), summary(new ApplicationStatus("db", State.RUNNING, 2, 9, 8, 1, "exit status 3", "", null)));
    }

    @Test
    void aSingletonWithoutOwnerIsCriticalInEveryState() {
        for (State state : State.values()) {
            assertEquals(
                    "CRITICAL singleton_down web", summary(singleton(state, 0)).get(0));
        }
    }

    @Test
    void aFailedSpareIsAWarningAndAFailedOwnerIsCritical() {
        assertEquals(List.of(), summary(singleton(State.STANDBY, 2)));
        assertEquals(List.of("WARNING application_down web"), summary(singleton(State.FAILED, 2)));
        assertEquals(List.of("CRITICAL application_down web"), summary(singleton(State.PAUSING, 1)));
    }

    @Test
    void aSingletonWithAnOwnerIsCriticalUnlessItIsHealthy() {
        for (Phase phase : List.of(Phase.STARTING, Phase.UNHEALTHY, Phase.STOPPING)) {
            List<Problem> found = problems(new ApplicationStatus(
                    "web", State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(2, 9, "", phase)));
            assertEquals(List.of("CRITICAL singleton_down web"), summary(found));
            assertEquals(
                    "Singleton web is " + phase.label() + " on db3 (id 2).",
                    found.get(0).message());
        }
    }

    @Test
    void aNodeInStandbyNeedNotBeAbleToRunASingletonButReportsItsOutage() {
        maintenance = new MaintenanceState(Set.of(1), Set.of(), Set.of(), Map.of());
        assertEquals(List.of("NOTE standby db1"), summary(singleton(State.FAILED, 2)));
        assertEquals(List.of("NOTE standby db1", "CRITICAL singleton_down web"), summary(singleton(State.FAILED, 0)));
    }

    @Test
    void reportsAConfiguredApplicationThatIsNotSupervised() {
        keys.put("sam.application.0.name", "web");
        keys.put("sam.application.0.environment.name", "other");
        assertEquals(List.of("CRITICAL application_down web"), summary());
    }

    @Test
    void maintenanceLowersTheSeverityButHidesNoOutage() {
        ApplicationStatus web = singleton(State.STANDBY, 0);
        maintenance = new MaintenanceState(Set.of(2, 7), Set.of(), Set.of(), Map.of());
        assertEquals(List.of("NOTE standby db3", "CRITICAL singleton_down web"), summary(problems(web)));
        maintenance = new MaintenanceState(Set.of(), Set.of("web"), Set.of(), Map.of());
        assertEquals(List.of("WARNING singleton_disabled web"), summary(problems(web)));
        maintenance = new MaintenanceState(Set.of(), Set.of(), Set.of("web"), Map.of());
        assertEquals(List.of("NOTE singleton_frozen web", "WARNING singleton_down web"), summary(problems(web)));
    }

    private ServiceReport offer(Candidacy.State state, ApplicationStatus application) {
        SupervisorReport report = report(List.of(), application);
        report.addOffers(
                new SingletonOffers(
                        Map.of("web", new Candidacy(state, "No.")),
                        hostProblems,
                        name -> earlierFailure,
                        Set.of("web")),
                name -> true);
        return report.build();
    }

    @ParameterizedTest
    @CsvSource({
        "USABLE, true, false",
        "BUSY, false, false",
        "DOUBTFUL, false, true",
        "UNFIT, false, true",
        "UNAVAILABLE, false, true",
        "OUT_OF_SERVICE, false, false"
    })
    void offerFollowsTheCandidacy(Candidacy.State state, boolean isUsable, boolean warns) {
        ServiceReport report = offer(state, singleton(State.STANDBY, 2));
        assertEquals(
                List.of(isUsable ? ServiceOffer.usable(WEB, 2, true) : ServiceOffer.unusable(WEB, 2, true, "No.")),
                report.offers());
        assertEquals(warns ? List.of("WARNING singleton_cannot_start web") : List.of(), summary(report.own()));
    }

    @Test
    void earlierKillDoesNotHideThatASingletonCannotStart() {
        Problem kill = new Problem(Problem.Severity.WARNING, "application_killed", "web", "", "");
        SupervisorReport report = report(List.of(kill), singleton(State.STANDBY, 2));
        Map<String, Candidacy> unfit = Map.of("web", new Candidacy(Candidacy.State.UNFIT, "No."));
        report.addOffers(new SingletonOffers(unfit, hostProblems, name -> earlierFailure, Set.of("web")), name -> true);
        assertEquals(
                List.of("WARNING application_killed web", "WARNING singleton_cannot_start web"),
                summary(report.build().own()));
    }

    @Test
    void offerNeedsACheckedHostAndNoEarlierFailure() {
        ApplicationStatus spare = singleton(State.STANDBY, 2);
        hostProblems = Map.of("web", "There is no program.");
        assertEquals(
                List.of(ServiceOffer.unusable(WEB, 2, true, "There is no program.")),
                offer(Candidacy.State.USABLE, spare).offers());
        assertEquals(
                "Singleton web could not restart there. There is no program.",
                offer(Candidacy.State.USABLE, singleton(State.RUNNING, 1))
                        .own()
                        .get(0)
                        .message());
        assertEquals(List.of(), offer(Candidacy.State.OUT_OF_SERVICE, spare).own());
        hostProblems = Map.of();
        earlierFailure =
                Optional.of(new Problem(Problem.Severity.WARNING, "singleton_given_up", "web", "Gave up.", ""));
        assertEquals(
                List.of(ServiceOffer.unusable(WEB, 2, true, "Gave up.")),
                offer(Candidacy.State.USABLE, spare).offers());
    }

    @Test
    void frozenSingletonHasNoSuccessorAndADisabledOneNeedsNone() {
        maintenance = new MaintenanceState(Set.of(), Set.of(), Set.of("web"), Map.of());
        ServiceReport frozen = offer(Candidacy.State.USABLE, singleton(State.STANDBY, 2));
        assertEquals(List.of(ServiceOffer.unusable(WEB, 2, true, "The singleton is frozen.")), frozen.offers());
        assertEquals(List.of(), frozen.own());
        maintenance = new MaintenanceState(Set.of(), Set.of("web"), Set.of(), Map.of());
        assertEquals(
                List.of(),
                offer(Candidacy.State.UNFIT, singleton(State.STANDBY, 2)).offers());
    }

    @Test
    void singletonThatIsStoppingDependsOnItsSuccessors() {
        ApplicationStatus web = new ApplicationStatus(
                "web", State.STANDBY, 0, 0, 0, 0, "", "", new SingletonStatus(2, 9, "", Phase.STOPPING));
        assertEquals(
                List.of(ServiceOffer.usable(WEB, 0, true)),
                offer(Candidacy.State.USABLE, web).offers());
    }

    @Test
    void otherApplicationIsUsableOnlyWhileItRuns() {
        ServiceId id = new ServiceId(ServiceId.Kind.APPLICATION, "db");
        for (State state : State.values()) {
            ServiceOffer offer = offer(
                            Candidacy.State.USABLE, new ApplicationStatus("db", state, 1, 0, 0, 0, "", "", null))
                    .offers()
                    .get(0);
            assertEquals(
                    List.of(id, state == State.RUNNING, true),
                    List.of(offer.service(), offer.isUsable(), offer.needsQuorum()));
        }
    }

    @Test
    void shutdownExplainsAStoppedApplicationButNoOutage() {
        SupervisorReport report = report(List.of(), singleton(State.STOPPED, 0));
        report.nodeIsStopping();
        assertEquals(List.of(), report.build().own());
        assertEquals(
                List.of("CRITICAL singleton_down web"), summary(report.build().shared()));
    }

    @Test
    void excludedNodeMakesNoOfferAndReportsOnlyDangers() {
        ServiceReport offered = offer(Candidacy.State.EXCLUDED, singleton(State.STANDBY, 2));
        assertEquals(ServiceReport.NONE, offered);
        SupervisorReport report = report(
                List.of(
                        new Problem(Problem.Severity.WARNING, "disk_unavailable", "web", "", ""),
                        new Problem(Problem.Severity.WARNING, "disk_unavailable", "other", "", ""),
                        new Problem(Problem.Severity.WARNING, "unit_starts_by_itself", "web", "", ""),
                        new Problem(Problem.Severity.WARNING, "application_killed", "web", "", ""),
                        new Problem(Problem.Severity.CRITICAL, "mount_without_singleton", "web", "", "")),
                singleton(State.FAILED, 2));
        report.exclude("web"::equals);
        assertEquals(
                List.of(
                        "WARNING disk_unavailable other",
                        "WARNING unit_starts_by_itself web",
                        "WARNING application_killed web",
                        "CRITICAL mount_without_singleton web"),
                summary(report.build().own()));
    }

    @Test
    void unprovenSpareIsUsableAndNoProblem() {
        SingletonOffers offers = new SingletonOffers(
                Map.of("web", new Candidacy(Candidacy.State.USABLE, "")), Map.of(), name -> Optional.empty(), Set.of());
        SingletonStatus status = new SingletonStatus(2, 7, "");
        ServiceOffer offer = offers.offer("web", status, MaintenanceState.NONE).orElseThrow();
        assertTrue(offer.isUsable());
        assertEquals(ServiceOffer.Caveat.UNPROVEN, offer.caveat());
        ApplicationStatus spare =
                new ApplicationStatus("web", ApplicationStatus.State.STANDBY, 0, 0, 0, 0, "", "", status);
        assertEquals(Optional.empty(), offers.problem(spare, status, MaintenanceState.NONE));
    }
}
