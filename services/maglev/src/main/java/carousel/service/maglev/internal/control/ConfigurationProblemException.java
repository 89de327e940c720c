package carousel.service.maglev.internal.control;

/** Thrown if the {@code maglev.*} keys are invalid. The message names the key and the reason. */
final class ConfigurationProblemException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String sentence;

    ConfigurationProblemException(String sentence) {
        super(sentence);
        this.sentence = sentence;
    }

    String sentence() {
        return sentence;
    }
}
