package carousel.service.maglev.internal.common.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConversationTest {
    private static Conversation begin(Check.Type type) throws IOException {
        Conversation conversation =
                Conversation.of(new TestCheck(type, 80).expect("is well").check(), InetAddress.getLoopbackAddress());
        conversation.start();
        return conversation;
    }

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @ParameterizedTest
    @CsvSource({
        "TCP, all is well",
        "HTTP, HTTP/1.1 103 Early Hints~Link: a~~HTTP/1.1 200 OK~~all is well",
        "HTTP, HTTP/1.1 200~Transfer-Encoding: chunked~~a~all~ is w~3;x=y~ell~0~~"
    })
    void findsTheContentWhereverTheStreamIsSplit(Check.Type type, String pattern) throws IOException {
        String response = pattern.replace("~", "\r\n");
        for (int at = 0; at < response.length(); at++) {
            Conversation conversation = begin(type);
            conversation.receive(Conversation.bytes(response.substring(0, at)));
            conversation.receive(Conversation.bytes(response.substring(at)));
            assertEquals(CheckResult.PASSED, conversation.result(), "split at " + at);
        }
    }

    @ParameterizedTest
    @CsvSource({"TCP, ''", "HTTP, HTTP/1.1 200 OK~~", "HTTP, HTTP/1.1 200 OK~Cookie:"})
    void stalledChecksDoNotKeepTheirResponses(Check.Type type, String head) throws IOException {
        byte[] response = Conversation.bytes(head.replace("~", "\r\n") + "x".repeat(60_000));
        List<Conversation> stalled = new ArrayList<>();
        long before = liveBytes();

        for (int i = 0; i < 1000; i++) {
            stalled.add(begin(type));
            stalled.getLast().receive(response);
        }

        long grownBytes = liveBytes() - before;
        assertTrue(grownBytes < 20_000_000, grownBytes + " bytes");
        assertNull(stalled.getLast().result());
    }
}
