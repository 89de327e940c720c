package carousel.service.maglev.internal.keepalived;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects the addresses of one floating address section, with their interfaces. */
final class AddressTranslator {
    private static final Pattern PREFIX_LENGTH = Pattern.compile("[1-9][0-9]{0,2}");
    private static final String NOT_SERVED = "No node serves this address.";

    private final Translation result;

    /** The addresses by the names that their interface has on the servers. */
    private final Map<List<String>, List<String>> addresses = new LinkedHashMap<>();

    private boolean hasEntries;

    AddressTranslator(Translation result) {
        this.result = result;
    }

    /** Adds the addresses of an instance. {@code counterparts} has that instance from the file of each server. */
    void add(Statement instance, List<Statement> counterparts) {
        List<Map<String, List<String>>> interfaces =
                counterparts.stream().map(AddressTranslator::interfacesOf).toList();
        Map<String, Integer> counts = new HashMap<>();
        for (ListedAddress listed : ListedAddress.allOf(instance)) {
            hasEntries = true;
            Statement entry = listed.line();
            int occurrence = counts.merge(listed.text(), 1, Integer::sum) - 1;
            Optional<String> address = address(listed);
            if (address.isEmpty()) {
                continue;
            }
            noteOptions(listed);
            if (!listed.isFirstOnLine()) {
                result.note(
                        entry,
                        "The nodes serve every address on this line, whereas keepalived 2.2 ignores all but the first."
                                + " Delete an address that must stay unused.");
            }
            if (address.get().contains(":")
                    && address.get().contains("/")
                    && !address.get().endsWith("/128")) {
                result.note(
                        entry,
                        "An IPv6 address is added as deprecated, so the host does not choose it as the source of its own"
                                + " connections, even in this subnet. A program that needs it must bind to it.");
            }
            List<String> names = IntStream.range(0, counterparts.size())
                    .mapToObj(server -> interfaces.get(server).getOrDefault(listed.text(), List.of()).stream()
                            .skip(occurrence)
                            .findFirst()
                            .orElseGet(() -> interfaceOf(counterparts.get(server))))
                    .filter(name -> !name.isEmpty())
                    .distinct()
                    .toList();
            if (names.size() > 1) {
                result.remark(
                        instance,
                        "The servers use different interfaces. Each takes the one in the address's subnet, or else the"
                                + " first that it has.");
            }
            addresses.computeIfAbsent(names, _ -> new ArrayList<>()).add(address.get());
        }
    }

    /** Returns an instance's addresses as they are written, in lower case and without their prefix lengths. */
    static Stream<String> listedAddresses(Statement instance) {
        return ListedAddress.allOf(instance).stream()
                .map(listed -> listed.text().toLowerCase(Locale.ROOT).split("/", 2)[0]);
    }

    /** Returns an instance's own interface, or an empty string. */
    private static String interfaceOf(Statement instance) {
        return instance.take("interface").map(setting -> setting.word(1)).orElse("");
    }

    /** Returns the interface for each occurrence of each address. A link-local address can occur more than once. */
    private static Map<String, List<String>> interfacesOf(Statement instance) {
        String ofInstance = interfaceOf(instance);
        Map<String, List<String>> interfaces = new HashMap<>();
        for (ListedAddress listed : ListedAddress.allOf(instance)) {
            interfaces
                    .computeIfAbsent(listed.text(), _ -> new ArrayList<>())
                    .add(listed.options().getOrDefault("dev", ofInstance));
        }
        return interfaces;
    }

    private Optional<String> address(ListedAddress listed) {
        Statement entry = listed.line();
        String[] parts = listed.text().split("/", 2);
        if (parts.length == 2 && !PREFIX_LENGTH.matcher(parts[1]).matches()) {
            result.note(entry, "Expected a prefix length after the slash. " + NOT_SERVED);
            return Optional.empty();
        }
        return result.address(entry, parts[0], NOT_SERVED)
                .map(address -> parts.length == 1 ? address : address + "/" + parts[1]);
    }

    private void noteOptions(ListedAddress listed) {
        Statement entry = listed.line();
        for (Map.Entry<String, String> setting : listed.options().entrySet()) {
            String option = setting.getKey();
            if (option.equals("label")) {
                result.remark(entry, "The address gets no label, so \"ip address\" shows it but ifconfig does not.");
            } else if (option.equals("brd") || option.equals("broadcast")) {
                result.remark(entry, "The address gets no broadcast address of its own. That of the interface stays.");
            } else if (!option.equals("dev")
                    && !(option.equals("scope") && setting.getValue().equals("global"))) {
                result.note(
                        entry,
                        "Of the options, only dev is translated. The address is an ordinary one of global scope.");
            }
        }
    }

    /** Returns whether the instances list addresses, and none of them could be translated. */
    boolean areAllInvalid() {
        return hasEntries && addresses.isEmpty();
    }

    /** Returns the number of interfaces that carry addresses on one server. */
    int interfaceCount() {
        return addresses.size();
    }

    Set<String> interfaces() {
        Set<String> names = new HashSet<>();
        addresses.keySet().forEach(names::addAll);
        return names;
    }

    /** Writes the keys {@code addr} and {@code interface}, in parts if one line cannot hold them. */
    void write(Statement source, GeneratedSection keys) {
        List<Map.Entry<List<String>, String>> parts = new ArrayList<>();
        addresses.forEach((names, all) -> lines(all).forEach(line -> parts.add(Map.entry(names, line))));
        for (int i = 0; i < parts.size(); i++) {
            String part = Integer.toString(i + 1);
            String names = String.join(" ", parts.get(i).getKey());
            if (parts.size() == 1) {
                keys.set("addr", parts.get(i).getValue());
            } else {
                keys.section("addr").set(part, parts.get(i).getValue());
            }
            if (!names.isEmpty()) {
                boolean isCommon = addresses.size() == 1;
                result.setText(
                        isCommon ? keys : keys.section("interface"), isCommon ? "interface" : part, source, names);
            }
        }
    }

    private static List<String> lines(List<String> all) {
        List<String> lines = new ArrayList<>();
        String line = "";
        for (String address : all.stream().distinct().toList()) {
            if (line.length() + 1 + address.length() > GeneratedSection.MAX_VALUE_BYTES) {
                lines.add(line);
                line = "";
            }
            line = line.isEmpty() ? address : line + " " + address;
        }
        lines.add(line);
        return lines;
    }
}
