package carousel.shell.internal.interpreter;

import carousel.text.command.CommandSyntax;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.apache.felix.service.command.Parameter;
import org.jspecify.annotations.Nullable;

/** Builds a help text from the signatures and annotations of a Gogo command's methods. */
final class MethodHelp {
    private MethodHelp() {}

    static String of(String command, List<Method> methods) {
        List<String> descriptions = methods.stream()
                .map(method -> description(method.getAnnotation(Descriptor.class)))
                .filter(text -> !text.isBlank())
                .distinct()
                .toList();
        return descriptions.stream()
                .filter(CommandSyntax::isHelp)
                .findFirst()
                .orElseGet(() -> (descriptions.isEmpty() ? "Has no description." : String.join("\n", descriptions))
                        + usage(command, methods));
    }

    private static String usage(String command, List<Method> methods) {
        List<String> forms = new ArrayList<>();
        Set<String> operands = new TreeSet<>();
        Set<String> options = new TreeSet<>();
        for (Method method : methods) {
            StringBuilder form = new StringBuilder(command);
            for (var parameter : method.getParameters()) {
                Parameter option = parameter.getAnnotation(Parameter.class);
                String word = placeholder(parameter.getType());
                String description = description(parameter.getAnnotation(Descriptor.class));
                if (option != null) {
                    String value = option.presentValue().equals(Parameter.UNSPECIFIED) ? " " + word : "";
                    options.add((String.join(", ", option.names()) + value + "  " + description).strip());
                } else if (parameter.getType() != CommandSession.class) {
                    form.append(' ').append(word);
                    if (!description.isEmpty()) {
                        operands.add(word + "  " + description);
                    }
                }
            }
            forms.add(form.toString());
        }
        return section("Usage", forms) + section("Arguments", operands) + section("Options", options);
    }

    private static String placeholder(Class<?> type) {
        return type.isArray()
                ? "[" + placeholder(type.getComponentType()) + "...]"
                : type.getSimpleName().toUpperCase(Locale.ROOT);
    }

    private static String section(String heading, Collection<String> entries) {
        return entries.isEmpty() ? "" : "\n\n" + heading + ":\n  " + String.join("\n  ", entries);
    }

    private static String description(@Nullable Descriptor descriptor) {
        return descriptor == null ? "" : descriptor.value();
    }

    /** Returns whether a method declares an option, or may parse {@code -h} from its raw arguments. */
    static boolean handles(Method method, String option) {
        List<Class<?>> types = new ArrayList<>(List.of(method.getParameterTypes()));
        types.remove(CommandSession.class);
        return (option.equals("-h")
                        && types.equals(List.of(String[].class))
                        && !method.isAnnotationPresent(Descriptor.class))
                || Stream.of(method.getParameters())
                        .map(parameter -> parameter.getAnnotation(Parameter.class))
                        .anyMatch(declared ->
                                declared != null && List.of(declared.names()).contains(option));
    }
}
