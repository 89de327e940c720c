package carousel.cluster.internal.net;

import carousel.api.internal.config.AddressText;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ListedNode;
import carousel.common.certificate.NodeIdentity;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;

/** The new node's connection to the member that issued a token. */
public final class JoinClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final JoinToken token;
    private final TlsConnection connection;

    /** @param port the members' port; the join listener uses the next one */
    public JoinClient(String address, int port, JoinToken token, NodeIdentity identity) throws ClusterException {
        this.token = token;
        try {
            connection = TlsConnection.open(ListedNode.checkAddress(address), port + 1, identity, token.fingerprint());
        } catch (TlsConnection.WrongPeerException e) {
            throw new ClusterException("The node at " + address
                    + " did not issue this token, so the token was not sent. Check the address and the token.");
        } catch (UnknownHostException e) {
            throw new ClusterException(
                    "Cannot resolve \"" + address + "\". Give an address or host name without a port.");
        } catch (IOException e) {
            throw new ClusterException(
                    "Cannot connect to TCP port " + (port + 1) + " of " + address + ": " + TlsConnection.reason(e)
                            + ".\nThe port is open only while a token is valid, so the token may have expired "
                            + "or been used.\n"
                            + Tokens.NEW_TOKEN_HINT
                            + " Also check the firewall, and that the node runs.");
        }
    }

    /** Returns the address with which this machine reaches the member. */
    public String localAddress() {
        return AddressText.of(connection.localAddress());
    }

    public AdmissionReply request(
            AdmissionRequest.Kind kind, String name, List<String> addresses, String filesDigest, String user)
            throws ClusterException {
        return request(kind, name, addresses, filesDigest, user, false, 0);
    }

    public AdmissionReply request(
            AdmissionRequest.Kind kind,
            String name,
            List<String> addresses,
            String filesDigest,
            String user,
            boolean isForced,
            int nodeId)
            throws ClusterException {
        try {
            return connection.exchange(
                    new AdmissionRequest(
                            kind,
                            token.secret(),
                            name,
                            String.join(",", addresses),
                            filesDigest,
                            user,
                            isForced,
                            nodeId),
                    AdmissionReply::read,
                    TIMEOUT);
        } catch (IOException e) {
            throw new ClusterException("The connection to the member failed: " + TlsConnection.reason(e)
                    + ". Quorum is not affected. Repeat the command with a new token.");
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
