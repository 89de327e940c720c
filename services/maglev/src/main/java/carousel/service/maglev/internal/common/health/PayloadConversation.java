package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.health.Check.Content;

/** Sends the configured payload over TCP or UDP, and searches the response for the expected bytes. */
final class PayloadConversation extends Conversation {
    private final Content content;
    private final boolean isStream;
    private final StreamSearch search;
    private int receivedBytes;

    PayloadConversation(Content content, boolean isStream) {
        this.content = content;
        this.isStream = isStream;
        search = new StreamSearch(content.expect());
    }

    @Override
    byte[] start() {
        if (isStream && content.expect().isEmpty()) {
            conclude(CheckResult.PASSED);
        }
        return bytes(content.send());
    }

    @Override
    byte[] receive(byte[] data) {
        receivedBytes += data.length;
        if (search.findsIn(text(data))) {
            conclude(CheckResult.PASSED);
        } else if (!isStream || receivedBytes >= MAX_RESPONSE_BYTES) {
            closed();
        }
        return NOTHING;
    }

    @Override
    String missing() {
        return receivedBytes == 0 ? "no response" : "the response lacks the expected content";
    }
}
