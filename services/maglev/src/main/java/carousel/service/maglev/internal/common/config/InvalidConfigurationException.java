package carousel.service.maglev.internal.common.config;

/** Thrown if the {@code maglev.*} keys are invalid. The message names the key and the reason. */
public final class InvalidConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidConfigurationException(String reason) {
        super(reason);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
