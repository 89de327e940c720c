package carousel.service.maglev.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code carousel:maglev}.
 *
 * @param json whether {@code --json} was given
 */
record MaglevArguments(boolean json, List<String> operands) {
    static MaglevArguments of(String... arguments) {
        List<String> operands = new ArrayList<>(List.of(arguments));
        boolean json = operands.removeIf("--json"::equals);
        return new MaglevArguments(json, operands);
    }

    String operand(int index, String defaultValue) {
        return index < operands.size() ? operands.get(index) : defaultValue;
    }
}
