package carousel.api.config;

/**
 * Something that starts, stops, restarts or moves when a configuration is reloaded.
 *
 * @param description a sentence without secrets, such as "Application web restarts."
 * @param isDisruptive whether a running service may be interrupted
 */
public record ChangeEffect(String description, boolean isDisruptive) {
    public static ChangeEffect harmless(String description) {
        return new ChangeEffect(description, false);
    }

    public static ChangeEffect disruptive(String description) {
        return new ChangeEffect(description, true);
    }
}
