package carousel.config.internal.check;

import carousel.api.config.SystemConfiguration;
import carousel.api.config.SystemConfiguration.IpcType;
import carousel.api.config.SystemConfiguration.MoveToRootCgroup;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.InvalidLineException;
import carousel.config.internal.grammar.NumberType;
import carousel.config.internal.grammar.Problems;

/**
 * Reads the {@code system} section into typed settings. The parser has already validated all values except the priority
 * (config reference 4.7).
 */
final class SystemSection {
    private SystemSection() {}

    static SystemConfiguration read(ConfigurationKeys keys, Problems startProblems) {
        return new SystemConfiguration(
                switch (keys.text("system.qb_ipc_type", "native")) {
                    case "shm" -> IpcType.SHM;
                    case "socket" -> IpcType.SOCKET;
                    default -> IpcType.NATIVE;
                },
                !keys.text("system.sched_rr", "yes").equals("no"),
                priority(keys.text("system.priority", "max"), startProblems),
                switch (keys.text("system.move_to_root_cgroup", "auto")) {
                    case "yes" -> MoveToRootCgroup.YES;
                    case "no" -> MoveToRootCgroup.NO;
                    default -> MoveToRootCgroup.AUTO;
                },
                keys.text("system.allow_knet_handle_fallback", "no").equals("yes"));
    }

    private static int priority(String text, Problems problems) {
        try {
            return switch (text) {
                case "max" -> SystemConfiguration.MAX_PRIORITY;
                case "min" -> SystemConfiguration.MIN_PRIORITY;
                default -> (int) NumberType.I32.parse("system.priority", text).number();
            };
        } catch (InvalidLineException e) {
            problems.plain("Priority value " + text + " is invalid");
            return SystemConfiguration.MAX_PRIORITY;
        }
    }
}
