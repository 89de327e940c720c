package carousel.service.maglev.internal.health;

import carousel.service.maglev.internal.health.Check.Content;

/** Sends the configured payload over TCP or UDP, and searches the response for the expected bytes. */
final class PayloadConversation extends Conversation {
    private final Content content;
    private final boolean isStream;
    private final StringBuilder response = new StringBuilder();

    PayloadConversation(Content content, boolean isStream) {
        this.content = content;
        this.isStream = isStream;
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
        response.append(text(data));
        if (response.indexOf(content.expect()) >= 0) {
            conclude(CheckResult.PASSED);
        } else if (!isStream || response.length() >= MAX_RESPONSE_BYTES) {
            closed();
        }
        return NOTHING;
    }

    @Override
    String missing() {
        return response.isEmpty() ? "no response" : "the response lacks the expected content";
    }
}
