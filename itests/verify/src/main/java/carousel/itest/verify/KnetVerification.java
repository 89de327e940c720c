package carousel.itest.verify;

import carousel.itest.verify.network.Providers;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs all checks on one recording. */
final class KnetVerification {
    private final Providers providers = new Providers();

    /** Returns the problems of a recording in the order found, or an empty list. */
    List<String> verify(KnetRecording recording) {
        List<String> wrong = new ArrayList<>();
        List<RecordedDatagram> datagrams = new ArrayList<>();
        Map<Integer, Packet> packets = new LinkedHashMap<>();
        guarded(wrong, () -> {
            RecordingCrypto seals = new RecordingCrypto(recording.slots(true));
            FormatCheck format = new FormatCheck(recording, seals, providers);
            for (JsonNode json : recording.root.get("datagrams")) {
                guarded(wrong, () -> {
                    RecordedDatagram datagram = new RecordedDatagram(json);
                    Packet packet = format.check(datagram, datagrams);
                    datagrams.add(datagram);
                    if (packet != null) {
                        packets.put(datagram.number, packet);
                    }
                });
            }
            guarded(wrong, format::checkDataMtus);
            // The remaining checks would only report the unreadable datagrams again.
            if (wrong.isEmpty()) {
                guarded(wrong, () -> new DeliveryCheck(recording, seals, providers, false).run(datagrams, packets));
            }
            if (wrong.isEmpty() && !recording.isScripted()) {
                guarded(wrong, () -> new DeliveryCheck(recording, seals, providers, true).run(datagrams, packets));
                guarded(wrong, () -> new SendCheck(recording, seals, providers, List.copyOf(packets.values())).run());
            }
        });
        return wrong;
    }

    /** A recording is untrusted input, so an exception in a check is reported as a problem of the recording. */
    private static void guarded(List<String> wrong, Runnable check) {
        try {
            check.run();
        } catch (Mismatch e) {
            wrong.add(e.describe());
        } catch (RuntimeException e) {
            wrong.add("the check failed with " + e);
        }
    }
}
