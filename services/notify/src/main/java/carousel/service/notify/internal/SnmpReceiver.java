package carousel.service.notify.internal;

import carousel.service.notify.internal.DeliveryException.Kind;
import carousel.service.notify.internal.NotifySettings.SnmpUser;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.snmp4j.CommunityTarget;
import org.snmp4j.MessageDispatcherImpl;
import org.snmp4j.PDU;
import org.snmp4j.ScopedPDU;
import org.snmp4j.Snmp;
import org.snmp4j.Target;
import org.snmp4j.UserTarget;
import org.snmp4j.event.ResponseEvent;
import org.snmp4j.mp.MPv2c;
import org.snmp4j.mp.MPv3;
import org.snmp4j.mp.SnmpConstants;
import org.snmp4j.security.AuthHMAC192SHA256;
import org.snmp4j.security.PrivAES128;
import org.snmp4j.security.SecurityLevel;
import org.snmp4j.security.SecurityProtocols;
import org.snmp4j.security.USM;
import org.snmp4j.security.UsmUser;
import org.snmp4j.smi.Integer32;
import org.snmp4j.smi.OID;
import org.snmp4j.smi.OctetString;
import org.snmp4j.smi.UdpAddress;
import org.snmp4j.transport.DefaultUdpTransportMapping;

/**
 * Sends traps or informs to an SNMP manager, in version 2c or, if there is a user, in version 3.
 *
 * <p>COROSYNC-MIB has no objects for the time and the sequence number. They are sent as {@code sysUpTime} and as the
 * request id.
 */
final class SnmpReceiver implements NotificationReceiver {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final long RESPONSE_TIMEOUT_MILLIS = 2000;

    private static final Map<OID, String> REPORTS = Map.of(
            SnmpConstants.usmStatsUnknownUserNames, "it does not know snmp.user under the manager's engine id",
            SnmpConstants.usmStatsWrongDigests, "snmp.authentication is wrong",
            SnmpConstants.usmStatsDecryptionErrors, "snmp.privacy is wrong",
            SnmpConstants.usmStatsUnsupportedSecLevels,
                    "the manager has no authentication or privacy settings for" + " snmp.user");

    private final NotifySettings.Manager manager;
    private final NotifySettings.Snmp settings;
    private final byte[] engineId;
    private final IntSupplier engineBoots;
    private final long startNanos = System.nanoTime();
    private @Nullable Snmp session;

    /** @param engineBoots supplies the SNMP engine's boot count; called on the sending thread, only for SNMPv3 */
    SnmpReceiver(
            LocalNode local, NotifySettings.Manager manager, NotifySettings.Snmp settings, IntSupplier engineBoots) {
        this.manager = manager;
        this.settings = settings;
        this.engineId = EngineId.of(local.name());
        this.engineBoots = engineBoots;
        // Log this node's engine id only for SNMPv3 traps. Informs use the manager's engine id instead, which is
        // discovered automatically (RFC 3414, 1.5.1 and 4).
        if (settings.user() != null && !settings.isInform()) {
            LOG.info(
                    "SNMP version 3: this node's SNMP engine id is 0x{}",
                    HexFormat.of().formatHex(engineId));
        }
    }

    @Override
    public void send(Notification notification) throws DeliveryException {
        PDU pdu = settings.user() == null ? new PDU() : new ScopedPDU();
        pdu.setType(settings.isInform() ? PDU.INFORM : PDU.NOTIFICATION);
        pdu.setRequestID(new Integer32((int) (notification.sequence() & Integer.MAX_VALUE)));
        SnmpTrap.fill(pdu, notification.event(), notification.queuedNanos() - startNanos);
        ResponseEvent<UdpAddress> result;
        try {
            result = session().send(pdu, target(new UdpAddress(InetAddress.getByName(manager.host()), manager.port())));
        } catch (IOException e) {
            throw new DeliveryException(Kind.UNAVAILABLE, "cannot send: " + e.getMessage());
        }
        if (settings.isInform()) {
            requireAcknowledgement(result == null ? null : result.getResponse());
        }
    }

    private void requireAcknowledgement(@Nullable PDU response) throws DeliveryException {
        if (response == null || response.getType() != PDU.RESPONSE) {
            close(); // forgets the manager's engine id and clock, which may change when it restarts
            throw new DeliveryException(
                    Kind.UNAVAILABLE,
                    response == null
                            ? "the manager did not respond within " + RESPONSE_TIMEOUT_MILLIS + " ms"
                            : "the manager sent a Report: " + reason(response));
        }
        if (response.getErrorStatus() != PDU.noError) {
            throw new DeliveryException(
                    response.getErrorStatus() == PDU.tooBig ? Kind.REJECTED : Kind.FAILED,
                    "the manager responded with the error \"" + response.getErrorStatusText() + "\"");
        }
    }

    private static String reason(PDU report) {
        if (report.size() == 0) {
            return "it gives no reason";
        }
        OID counter = report.get(0).getOid();
        return REPORTS.getOrDefault(counter, counter.toDottedString());
    }

    private Snmp session() throws IOException {
        if (session != null) {
            return session;
        }
        MessageDispatcherImpl dispatcher = new MessageDispatcherImpl();
        SnmpUser user = settings.user();
        dispatcher.addMessageProcessingModel(user == null ? new MPv2c() : version3(user));
        Snmp opened = new Snmp(dispatcher, new DefaultUdpTransportMapping());
        opened.listen();
        session = opened;
        return opened;
    }

    private MPv3 version3(SnmpUser user) {
        MPv3 model = new MPv3(securityModel(user));
        // SNMP4J puts the low 16 bits of the boot counter into the top of the first message id, which can make the id
        // negative. RFC 3412 forbids that, and Net-SNMP discards such a message.
        model.setCurrentMsgID(model.getNextMessageID() & Integer.MAX_VALUE);
        return model;
    }

    private USM securityModel(SnmpUser user) {
        SecurityProtocols protocols = new SecurityProtocols(SecurityProtocols.SecurityProtocolSet.maxCompatibility);
        USM usm = new USM(protocols, new OctetString(engineId), engineBoots.getAsInt());
        usm.addUser(new UsmUser(
                utf8(user.name()),
                AuthHMAC192SHA256.ID,
                utf8(user.authentication()),
                PrivAES128.ID,
                utf8(user.privacy())));
        return usm;
    }

    private Target<UdpAddress> target(UdpAddress address) {
        Target<UdpAddress> target;
        SnmpUser user = settings.user();
        if (user == null) {
            target = new CommunityTarget<>(address, utf8(settings.community()));
            target.setVersion(SnmpConstants.version2c);
        } else {
            byte[] authoritativeId = settings.isInform() ? new byte[0] : engineId;
            target = new UserTarget<>(address, utf8(user.name()), authoritativeId, SecurityLevel.AUTH_PRIV);
            target.setVersion(SnmpConstants.version3);
        }
        target.setTimeout(RESPONSE_TIMEOUT_MILLIS);
        target.setRetries(0); // DeliveryQueue does the retries
        return target;
    }

    private static OctetString utf8(String text) {
        return new OctetString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        Snmp present = session;
        session = null;
        try {
            if (present != null) {
                present.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close the SNMP socket", e);
        }
    }
}
