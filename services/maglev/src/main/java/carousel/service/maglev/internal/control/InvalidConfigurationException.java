package carousel.service.maglev.internal.control;

/** Thrown if the {@code maglev.*} keys are invalid. The message names the key and the reason. */
final class InvalidConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidConfigurationException(String reason) {
        super(reason);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
