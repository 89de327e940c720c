package carousel.service.cpg.internal.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NoticeTest {
    private static Notice notice(String group, int members) {
        return new Notice(
                Notice.Kind.CANDIDATES,
                GroupName.of(group),
                5000,
                IntStream.range(0, members)
                        .mapToObj(i -> new GroupMember(-i, i))
                        .toList());
    }

    @Test
    void splitsManyNoticesOverSeveralPayloads() {
        List<Notice> notices = IntStream.range(100, 300)
                .mapToObj(i -> notice("g".repeat(125) + i, 128))
                .toList();
        List<ByteBuffer> payloads = Notice.encode(notices);
        assertTrue(payloads.size() > 1);
        assertEquals(
                notices,
                payloads.stream().map(Notice::decode).flatMap(List::stream).toList());
    }

    @Test
    void ignoresMalformedPayloads() {
        ByteBuffer payload = Notice.encode(List.of(notice("g", 2))).getFirst();
        for (int length = 0; length < payload.limit(); length++) {
            assertEquals(List.of(), Notice.decode(payload.slice(0, length)));
        }
        assertEquals(List.of(), Notice.decode(payload.slice().put(1, (byte) 129)));
        assertEquals(List.of(), Notice.decode(payload.slice().put(0, (byte) 2).put(1, (byte) 1)));
    }
}
