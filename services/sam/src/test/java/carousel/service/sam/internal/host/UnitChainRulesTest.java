package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.service.sam.internal.disk.Disk;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which units only an instance may start, and which of them need a release or the watchdog. */
class UnitChainRulesTest {
    private static final Application SERVICE = Application.ofUnit("db", "db.service");
    private static final Application MOUNTING = Application.ofUnit("db", "srv.mount db.service");

    /** Returns a chain in which only {@code srv.mount} has a disk. */
    private static UnitChain chain(String parts, boolean needsStopCommands) {
        List<Disk> disks = parts.contains("srv.mount") ? List.of(new Disk("srv.mount", "/dev/sdb", false)) : List.of();
        return new UnitChain(
                List.of(parts.split(" ", -1)), Map.of(), needsStopCommands, List.of(), disks, Map.of(), Map.of());
    }

    private static Application withQuorum(Application application, boolean needsQuorum) {
        return application.withPolicy(application.recovery(), needsQuorum, false);
    }

    @Test
    void unitsAreRestrictedOnlyForASingletonOrAnApplicationThatNeedsQuorum() {
        assertTrue(UnitChain.isRestricted(withQuorum(SERVICE, false).asSingleton()));
        assertTrue(UnitChain.isRestricted(withQuorum(SERVICE, true)));
        assertFalse(UnitChain.isRestricted(withQuorum(SERVICE, false)));
        assertFalse(UnitChain.isRestricted(Application.of("db", List.of("db")).asSingleton()));
    }

    @Test
    void singletonWithAListedMountRequiresTheWatchdogUnlessItOptsOut() {
        assertTrue(requiresWatchdog(MOUNTING.asSingleton()));
        assertFalse(requiresWatchdog(MOUNTING.asSingleton().withMountWithoutWatchdog()));
        assertFalse(requiresWatchdog(MOUNTING));
        assertFalse(requiresWatchdog(SERVICE.asSingleton()));
    }

    @ParameterizedTest
    @CsvSource({
        "db.service, false, false",
        "db.service, true, true",
        "srv.mount db.service, false, true",
        "+nfs.mount db.service, false, true"
    })
    void mountsAndStopCommandsNeedARelease(String parts, boolean needsStopCommands, boolean expected) {
        assertEquals(expected, chain(parts, needsStopCommands).needsRelease());
    }

    @ParameterizedTest
    @CsvSource({
        "srv.mount db.service, false, true",
        "+srv.mount db.service, false, true",
        "srv.mount db.service, true, false",
        "srv.mount nfs.mount db.service, false, false",
        "srv.mount +nfs.mount db.service, false, false"
    })
    void killLeavesOnlyDisksUnlessThereAreStopCommandsOrOtherMounts(
            String parts, boolean needsStopCommands, boolean expected) {
        assertEquals(expected, chain(parts, needsStopCommands).leavesOnlyDisks());
    }

    @Test
    void unitsIncludeImpliedMountsAndContainersUnderTheirOwnNames() {
        assertEquals(
                List.of("srv.mount", "db.service", "web.service"),
                chain("+srv.mount @db.service web.service", false).units());
    }

    @Test
    void listedUnitsAreRestrictedBeforeSystemdIsQueried() {
        UnitChain chain = UnitChain.listed(MOUNTING);

        assertEquals(Map.of("srv.mount", "srv.mount", "db.service", "db.service"), chain.restricted());
        assertEquals(List.of("srv.mount"), chain.exclusiveMounts());
    }

    @Test
    void onlyRestrictedMountsAreExclusive() {
        UnitChain chain = new UnitChain(
                List.of("+nfs.mount", "+srv.mount", "db.service"),
                Map.of("srv.mount", "db.service", "db.service", "db.service"),
                false,
                List.of(),
                List.of(),
                Map.of(),
                Map.of());

        assertEquals(List.of("srv.mount"), chain.exclusiveMounts());
    }

    private static boolean requiresWatchdog(Application application) {
        return UnitChain.listed(application).requiresWatchdog(application);
    }
}
