package carousel.blocks.internal.jmx;

import carousel.api.os.FileErrors;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.admin.Administration;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanFeatureInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.StandardMBean;
import org.jspecify.annotations.Nullable;

/** Translates between JMX and an {@link Administration}. Thread-safe. */
@SuppressWarnings("UnusedException") // A client could not deserialize an exception whose cause is one of Carousel's.
final class CoordinatorBean extends StandardMBean implements CoordinatorMXBean {
    private static final long MAX_NODE_ID = 0xFFFF_FFFFL;

    private final Administration administration;

    CoordinatorBean(Administration administration) {
        super(CoordinatorMXBean.class, true);
        this.administration = administration;
    }

    @Override
    public String getGroup() {
        return administration.group();
    }

    @Override
    public long getNodeId() {
        return Integer.toUnsignedLong(administration.nodeId());
    }

    @Override
    public String getState() {
        return administration.status().state().name();
    }

    @Override
    public String getReason() {
        return administration.status().reason();
    }

    @Override
    public Status getStatus() {
        CoordinatorStatus status = administration.status();
        return new Status(
                status.state().name(),
                status.reason(),
                status.conflict().orElse(""),
                status.voters().stream().map(Integer::toUnsignedLong).toList(),
                status.reachableVoters().stream().map(Integer::toUnsignedLong).toList(),
                status.stateBytes(),
                status.maxStateBytes(),
                status.heldLocks(),
                status.waitingLockRequests(),
                status.pendingOperations(),
                status.completedOperations(),
                status.notAppliedOperations(),
                status.unknownOperations(),
                status.acquiredLocks(),
                status.lostLocks(),
                status.listenerFailures());
    }

    @Override
    public List<Member> getMembers() {
        return call(administration::members).stream()
                .map(member -> new Member(
                        Integer.toUnsignedLong(member.nodeId()),
                        member.addresses(),
                        member.voter(),
                        member.reachable(),
                        member.leader()))
                .toList();
    }

    @Override
    public List<HeldLock> listLocks() {
        return call(administration::locks).stream()
                .map(lock -> new HeldLock(
                        lock.name(),
                        lock.election(),
                        Integer.toUnsignedLong(lock.nodeId()),
                        lock.fencingToken(),
                        lock.waiting()))
                .toList();
    }

    @Override
    public boolean forceRelease(@Nullable String name, long fencingToken) {
        return call(() -> administration.forceRelease(Objects.requireNonNullElse(name, ""), fencingToken));
    }

    @Override
    public void addMember(long nodeId, @Nullable String addresses) {
        List<String> links = addresses == null || addresses.isBlank()
                ? List.of()
                : Stream.of(addresses.split(",", -1)).map(String::strip).toList();
        run(() -> administration.addMember(checkNodeId(nodeId), links));
    }

    @Override
    public void removeMember(long nodeId) {
        run(() -> administration.removeMember(checkNodeId(nodeId)));
    }

    @Override
    public Backup backup(@Nullable String file) throws IOException {
        return withFile(file, administration::backup);
    }

    @Override
    public Backup restore(@Nullable String file) throws IOException {
        return withFile(file, administration::restore);
    }

    @Override
    public void continueAfterLoss(long thisNodeId) {
        checkConfirmation(thisNodeId);
        run(administration::continueAfterLoss);
    }

    @Override
    public void startEmpty(long thisNodeId) {
        checkConfirmation(thisNodeId);
        run(administration::startEmpty);
    }

    @Override
    public void forceRecovery(long thisNodeId) {
        checkConfirmation(thisNodeId);
        run(administration::forceRecovery);
    }

    /** Without a parameter, one click in jconsole would run the operation, possibly on the wrong node. */
    private void checkConfirmation(long thisNodeId) {
        if (thisNodeId != getNodeId()) {
            throw new IllegalArgumentException("Nothing was changed, because thisNodeId is " + thisNodeId
                    + " and this member runs on node " + getNodeId() + ".");
        }
    }

    private static int checkNodeId(long nodeId) {
        if (nodeId < 1 || nodeId > MAX_NODE_ID) {
            throw new IllegalArgumentException("The node id is " + nodeId + ", expected 1 to " + MAX_NODE_ID + ".");
        }
        return (int) nodeId;
    }

    private interface FileOperation {
        Administration.Backup apply(Path file) throws IOException;
    }

    private static Backup withFile(@Nullable String name, FileOperation operation) throws IOException {
        try {
            Path file = Path.of(Objects.requireNonNullElse(name, ""));
            if (!file.isAbsolute()) { // The client does not know this process's working directory.
                throw new IllegalArgumentException("The file is \"" + file + "\", expected an absolute path.");
            }
            Administration.Backup backup = operation.apply(file);
            return new Backup(backup.group(), backup.created().toString(), backup.entries(), backup.fileBytes());
        } catch (IOException e) {
            boolean isOnlyFileName = e instanceof FileSystemException failure && failure.getReason() == null;
            throw new IOException(isOnlyFileName ? e.getMessage() + ": " + FileErrors.reason(e) : e.getMessage());
        } catch (RuntimeException e) {
            throw forClient(e);
        }
    }

    private static void run(Runnable operation) {
        try {
            operation.run();
        } catch (RuntimeException e) {
            throw forClient(e);
        }
    }

    private static <T> T call(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (RuntimeException e) {
            throw forClient(e);
        }
    }

    /** Returns an exception of the JDK without a cause. The message has to say what the original type said. */
    private static RuntimeException forClient(RuntimeException failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        if (failure instanceof OutcomeUnknownException) {
            return new IllegalStateException("The outcome is unknown. " + message);
        }
        return failure instanceof IllegalArgumentException
                ? new IllegalArgumentException(message)
                : new IllegalStateException(message);
    }

    @Override
    protected String getDescription(MBeanInfo info) {
        return "Inspects and repairs a group that shares locks, elections, maps and counters.";
    }

    @Override
    protected String getDescription(MBeanAttributeInfo attribute) {
        return field(attribute, Description.KEY);
    }

    @Override
    protected String getDescription(MBeanOperationInfo operation) {
        return field(operation, Description.KEY);
    }

    @Override
    protected String getDescription(MBeanOperationInfo operation, MBeanParameterInfo parameter, int index) {
        return field(parameter, Name.KEY);
    }

    @Override
    protected String getParameterName(MBeanOperationInfo operation, MBeanParameterInfo parameter, int index) {
        return field(parameter, Name.KEY);
    }

    @Override
    protected int getImpact(MBeanOperationInfo operation) {
        return operation.getName().startsWith("list") ? MBeanOperationInfo.INFO : MBeanOperationInfo.ACTION;
    }

    private static String field(MBeanFeatureInfo feature, String key) {
        return String.valueOf(feature.getDescriptor().getFieldValue(key));
    }
}
