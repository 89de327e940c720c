package carousel.blocks.internal.jmx;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.admin.Administration;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses the bean as a generic client does: by names, and with open types only. */
class CoordinatorBeanTest {
    private static final String GROUP = "a,b=\"c\":*?\n";
    private static final long TOKEN = Long.MAX_VALUE - 2;

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final List<String> calls = new ArrayList<>();

    /** The result or the exception of each method of the administration. */
    private final Map<String, Object> results = new HashMap<>(Map.of("group", GROUP, "nodeId", -2));

    private final Administration administration = (Administration) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Administration.class}, (proxy, method, arguments) -> {
                Object result = results.get(method.getName());
                if (result instanceof Exception failure) {
                    throw failure;
                }
                if (arguments != null || method.getReturnType() == void.class) {
                    calls.add(method.getName() + (arguments == null ? "" : Arrays.toString(arguments)));
                }
                return result instanceof Supplier<?> supplier ? supplier.get() : result;
            });

    private BeanRegistration registration;

    @BeforeEach
    void register() {
        registration = BeanRegistration.start(administration, Runnable::run);
    }

    @AfterEach
    void unregister() throws JMException {
        registration.close();
        assertFalse(server.isRegistered(name(1)));
    }

    private static ObjectName name(int index) throws JMException {
        return new ObjectName("carousel:type=Coordinator,group=" + ObjectName.quote(GROUP) + ",index=" + index);
    }

    private Object invoke(String operation, Object... arguments) throws JMException {
        String[] types = Stream.of(arguments)
                .map(argument -> argument instanceof Long ? "long" : String.class.getName())
                .toArray(String[]::new);
        return server.invoke(name(1), operation, arguments, types);
    }

    private void assertFails(Class<?> type, String message, String operation, Object... arguments) {
        Throwable failure = Objects.requireNonNull(assertThrows(Exception.class, () -> invoke(operation, arguments))
                .getCause());
        assertEquals(type, failure.getClass());
        assertTrue(String.valueOf(failure.getMessage()).contains(message), failure.toString());
        assertNull(failure.getCause());
    }

    @Test
    void showsStatusMembersAndLocksWithUnsignedIdsAndWholeTokens() throws JMException {
        results.put(
                "status",
                new CoordinatorStatus(
                        CoordinatorStatus.State.NO_MAJORITY,
                        "Why.",
                        Optional.empty(),
                        List.of(1, -2),
                        List.of(-2),
                        1,
                        2,
                        3,
                        4,
                        5,
                        6,
                        7,
                        8,
                        9,
                        10,
                        11));
        results.put("members", List.of(new Administration.Member(-2, List.of("a", "b"), true, false, false)));
        results.put("locks", List.of(new Administration.HeldLock("jobs", true, -2, TOKEN, 3)));

        assertEquals("NO_MAJORITY", server.getAttribute(name(1), "State"));
        assertEquals(4294967294L, server.getAttribute(name(1), "NodeId"));
        CompositeData status = (CompositeData) server.getAttribute(name(1), "Status");
        assertEquals(
                Stream.of(CoordinatorStatus.class.getRecordComponents())
                        .map(RecordComponent::getName)
                        .collect(Collectors.toSet()),
                status.getCompositeType().keySet());
        assertArrayEquals(new Long[] {1L, 4294967294L}, (Long[]) status.get("voters"));
        CompositeData member = ((CompositeData[]) server.getAttribute(name(1), "Members"))[0];
        assertArrayEquals(
                new Object[] {4294967294L, new String[] {"a", "b"}, true, false},
                member.getAll(new String[] {"nodeId", "addresses", "voter", "reachable"}));
        CompositeData lock = ((CompositeData[]) invoke("listLocks"))[0];
        assertArrayEquals(
                new Object[] {"jobs", true, 4294967294L, TOKEN, 3},
                lock.getAll(new String[] {"name", "election", "nodeId", "fencingToken", "waiting"}));
    }

    @Test
    void passesOnEveryOperation() throws JMException {
        Administration.Backup backup = new Administration.Backup("g", Instant.EPOCH, 5, 99);
        results.putAll(Map.of("forceRelease", true, "backup", backup, "restore", backup));

        assertEquals(true, invoke("forceRelease", "jobs", TOKEN));
        invoke("addMember", 4294967295L, " 10.0.0.4 ,fd00::4");
        invoke("addMember", 5L, " ");
        invoke("removeMember", 3L);
        assertEquals("1970-01-01T00:00:00Z", ((CompositeData) invoke("backup", "/b/1")).get("created"));
        assertEquals(5L, ((CompositeData) invoke("restore", "/b/2")).get("entries"));
        invoke("continueAfterLoss", 4294967294L);
        invoke("forceRecovery", 4294967294L);

        assertEquals(
                List.of(
                        "forceRelease[jobs, " + TOKEN + "]",
                        "addMember[-1, [10.0.0.4, fd00::4]]",
                        "addMember[5, []]",
                        "removeMember[3]",
                        "backup[/b/1]",
                        "restore[/b/2]",
                        "continueAfterLoss",
                        "forceRecovery"),
                calls);
    }

    @Test
    void rejectsBadArgumentsBeforeAnyChange() {
        assertFails(IllegalArgumentException.class, "expected 1 to 4294967295", "removeMember", 4294967297L);
        assertFails(IllegalArgumentException.class, "expected 1 to 4294967295", "addMember", 0L, "");
        assertFails(IllegalArgumentException.class, "expected an absolute path", "backup", "String");
        assertFails(IllegalArgumentException.class, "Nul character", "restore", "/a\0");
        assertFails(IllegalArgumentException.class, "runs on node 4294967294", "forceRecovery", 0L);
        assertFails(IllegalArgumentException.class, "runs on node 4294967294", "continueAfterLoss", 1L);
        assertEquals(List.of(), calls);
    }

    @Test
    void throwsOnlyExceptionsOfTheJdk() {
        NotAppliedException notApplied = new NotAppliedException(CorosyncStatus.TRY_AGAIN, "No majority.");
        results.put("locks", notApplied);
        results.put("removeMember", new OutcomeUnknownException(CorosyncStatus.LIBRARY, "Timed out."));
        results.put("backup", new IOException("Disk full.", notApplied));
        results.put("restore", new NoSuchFileException("/b"));

        assertFails(IllegalStateException.class, "No majority.", "listLocks");
        assertFails(IllegalStateException.class, "The outcome is unknown. Timed out.", "removeMember", 1L);
        assertFails(IOException.class, "Disk full.", "backup", "/b");
        assertFails(IOException.class, "/b: No such file or directory", "restore", "/b");
    }

    @Test
    void describesOperationsAndNamesParameters() throws JMException {
        MBeanInfo info = server.getMBeanInfo(name(1));
        assertEquals("true", info.getDescriptor().getFieldValue("mxbean"));
        assertEquals(
                Set.of("name", "fencingToken", "nodeId", "addresses", "file", "thisNodeId"),
                Stream.of(info.getOperations())
                        .flatMap(operation -> Stream.of(operation.getSignature()))
                        .map(MBeanParameterInfo::getName)
                        .collect(Collectors.toSet()));
        for (MBeanOperationInfo operation : info.getOperations()) {
            assertTrue(operation.getDescription().endsWith("."), operation.toString());
        }
    }

    @Test
    void membersOfOneGroupGetDifferentNames() throws JMException {
        BeanRegistration second = BeanRegistration.start(administration, Runnable::run);
        assertTrue(server.isRegistered(name(2)));
        second.close();
        assertFalse(server.isRegistered(name(2)));

        BeanRegistration third = BeanRegistration.start(administration, Runnable::run);
        second.close();
        assertTrue(server.isRegistered(name(1)) && server.isRegistered(name(2)));
        third.close();
    }

    @Test
    void closeBeforeOrDuringRegistrationLeavesNoBean() throws JMException {
        List<Runnable> tasks = new ArrayList<>();
        BeanRegistration.start(administration, tasks::add).close();
        BeanRegistration overtaken = BeanRegistration.start(administration, tasks::add);
        results.put("group", (Supplier<String>) () -> {
            overtaken.close();
            return GROUP;
        });
        tasks.forEach(Runnable::run);
        assertFalse(server.isRegistered(name(2)));
    }
}
