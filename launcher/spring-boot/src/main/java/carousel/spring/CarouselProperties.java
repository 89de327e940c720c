package carousel.spring;

import carousel.embedded.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings of the node. A property without a value keeps the default of {@link carousel.embedded.NodeBuilder}.
 *
 * @param clusterName Name of the cluster. The default is spring.application.name.
 * @param members Addresses or host names of all members. Node ids follow their sorted order.
 * @param nodes Addresses of each member by node id, one address per link. Use it for ids that stay fixed.
 * @param discovery Takes the members from a Kubernetes StatefulSet.
 * @param localAddress Address of this member. The default is the member address that this machine has.
 * @param port Port of all links.
 * @param transport Protocol of all links.
 * @param sharedSecret Key that encrypts and authenticates cluster traffic: 128 to 4096 bytes in Base64.
 * @param sharedSecretFile File that contains the key as raw bytes, as written by corosync-keygen.
 * @param dataDirectory Directory for the data that outlives the node. Required, unless in-memory is true.
 * @param voters Ids of the members that vote when the cluster first starts. The default is all members.
 * @param failureTimeout How long a member may be silent before the others continue without it.
 * @param operationTimeout How long an operation on a lock, map or counter may take. The default is 30 seconds.
 * @param startTimeout How long the whole start may take. The default is 60 seconds.
 * @param awaitMajority Whether the application's start waits for a majority of the voters.
 * @param maxStateSize Limit on the replicated state, which every member keeps in memory. The default is a quarter of
 *     the smallest heap, and at most 64 MB.
 * @param settings Further keys of corosync.conf, such as [totem.token_retransmits_before_loss_const].
 * @param revocationTimeout How long a release waits for the holder's callback. The default is 10 seconds.
 * @param autoContinueAfterLoss Whether to continue after a majority has restarted without data. Only for applications
 *     that use nothing but locks, because writes may be undone.
 * @param inMemory Whether to keep all data in memory, instead of a data directory. A restart of the members loses it.
 * @param unencrypted Whether to start without a key. Any machine with a member's address can then read and change the
 *     data.
 */
@ConfigurationProperties("carousel")
public record CarouselProperties(
        @Nullable String clusterName,
        @DefaultValue List<String> members,
        @DefaultValue Map<Integer, List<String>> nodes,
        @Nullable Discovery discovery,
        @Nullable String localAddress,
        @DefaultValue("5405") int port,
        @DefaultValue("udp") Transport transport,
        @Nullable String sharedSecret,
        @Nullable String sharedSecretFile,
        @Nullable String dataDirectory,
        @DefaultValue List<Integer> voters,
        @Nullable Duration failureTimeout,
        @Nullable Duration operationTimeout,
        @Nullable Duration startTimeout,
        @DefaultValue("true") boolean awaitMajority,
        @Nullable DataSize maxStateSize,
        @DefaultValue Map<String, String> settings,
        @Nullable Duration revocationTimeout,
        @DefaultValue("false") boolean autoContinueAfterLoss,
        @DefaultValue("false") boolean inMemory,
        @DefaultValue("false") boolean unencrypted) {
    /**
     * The StatefulSet whose pods are the members.
     *
     * @param service DNS name of the StatefulSet's headless service.
     * @param initialSize Number of pods that form the cluster at its first start, and vote. Never change it.
     */
    public record Discovery(
            @Nullable String service, @Nullable Integer initialSize) {}

    /** Omits the secret, which a record's own method would print. */
    @Override
    public String toString() {
        return "CarouselProperties[clusterName=" + clusterName + "]";
    }
}
