package carousel.service.maglev.internal.keepalived;

import static carousel.service.maglev.internal.keepalived.Translation.MAX_INTERVAL_MILLIS;
import static carousel.service.maglev.internal.keepalived.Translation.MAX_PORT;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Translates the checkers of real servers, and VRRP scripts, into health checks. The defaults are keepalived's. */
final class CheckTranslator {
    private static final int MIN_INTERVAL_MILLIS = 100;
    private static final int MIN_TIMEOUT_MILLIS = 10;
    private static final int MAX_TIMEOUT_MILLIS = 60_000;
    private static final int MAX_REPEATS = 1000;

    private static final String[] CHECKERS = {
        "tcp_check", "http_get", "ssl_get", "udp_check", "dns_check", "ping_check", "smtp_check", "misc_check"
    };
    private static final Pattern REGEX_OPERATOR = Pattern.compile("[\\\\^$.|?*+()\\[\\]{}]");
    private static final Pattern QUOTING = Pattern.compile("[\"'\\\\]");
    private static final Pattern HEX = Pattern.compile("([0-9a-fA-F]{2})+");

    /**
     * A health check.
     *
     * @param command the program and its arguments, or an empty string for other types
     */
    record Check(GeneratedSection keys, String command) {
        boolean isSameAs(Check other) {
            return keys.keys("").equals(other.keys.keys("")) && command.equals(other.command);
        }
    }

    private final Translation result;

    CheckTranslator(Translation result) {
        this.result = result;
    }

    /** Adds a check to the configuration and returns its name. */
    String add(String wantedName, Check check) {
        String name = result.maglev().section("check").add(wantedName, check.keys());
        if (!check.command().isEmpty()) {
            result.maglev().section("command").set(name, check.command());
        }
        return name;
    }

    Optional<Check> ofScript(Statement script) {
        int intervalMillis = interval(script, "interval").orElse(1000);
        GeneratedSection keys = new GeneratedSection()
                .set("type", "command")
                .set("interval_ms", intervalMillis)
                .set("timeout_ms", timeout(script, "timeout").orElse(Math.min(intervalMillis, MAX_TIMEOUT_MILLIS)))
                .set("rise", result.takeInteger(script, 1, MAX_REPEATS, "rise").orElse(1))
                .set("fall", result.takeInteger(script, 1, MAX_REPEATS, "fall").orElse(1));
        script.take("weight").ifPresent(this::noteWeight);
        return command(script, "script").map(command -> new Check(keys, command));
    }

    void noteWeight(Statement statement) {
        if (!statement.word(statement.words().size() - 1).equals("0")) {
            result.note(statement, "A failed check makes the node give up the address. It does not change a priority.");
        }
    }

    /** The check settings of a virtual server, which its real servers and their checkers can override. */
    record Defaults(int intervalMillis, int timeoutMillis, Optional<Integer> retries, Optional<Statement> host) {
        static final Defaults OF_KEEPALIVED = new Defaults(60_000, 5000, Optional.empty(), Optional.empty());
    }

    Defaults override(Defaults outer, Statement block) {
        block.take("delay_before_retry")
                .ifPresent(delay -> result.note(
                        delay, "Not translated. Carousel retries after interval_ms, so consider a shorter interval."));
        return new Defaults(
                interval(block, "delay_loop").orElse(outer.intervalMillis()),
                timeout(block, "connect_timeout").orElse(outer.timeoutMillis()),
                result.takeInteger(block, 0, MAX_REPEATS - 1, "retry", "nb_get_retry")
                        .or(outer::retries),
                block.take("virtualhost").or(outer::host));
    }

    /** Translates the first checker of a real server. */
    Optional<Check> ofRealServer(Statement server, int port, Defaults ofVirtualServer) {
        Defaults ofServer = override(ofVirtualServer, server);
        Optional<Statement> first = firstOnly(server.takeAll(CHECKERS), "A pool has only one check.");
        if (first.isEmpty()) {
            return Optional.empty();
        }
        Statement checker = first.get();
        Defaults settings = override(ofServer, checker);
        GeneratedSection keys = new GeneratedSection();
        String command = "";
        int defaultRetries = 1;
        switch (checker.keyword()) {
            case "http_get" -> http(checker, keys.set("type", "http"), settings);
            case "ssl_get" -> http(checker, keys.set("type", "https"), settings);
            case "udp_check" -> udp(checker, keys.set("type", "udp"));
            case "dns_check" -> {
                dns(checker, keys.set("type", "dns"));
                defaultRetries = 3;
            }
            case "ping_check" -> keys.set("type", "icmp");
            case "smtp_check" -> keys.set("type", "tcp").set("expect", "220");
            case "misc_check" -> {
                keys.set("type", "command");
                command = command(checker, "misc_path").orElse("");
                if (command.isEmpty()) {
                    checker.skipBlock();
                    return Optional.empty();
                }
                defaultRetries = 0;
            }
            default -> keys.set("type", "tcp");
        }
        int checkedPort =
                result.takeInteger(checker, 1, MAX_PORT, "connect_port").orElse(port);
        if (checkedPort != 0 && !checker.keyword().equals("ping_check")) {
            keys.set("port", checkedPort);
        }
        keys.set("interval_ms", settings.intervalMillis())
                .set("timeout_ms", timeout(checker, "misc_timeout").orElse(settings.timeoutMillis()))
                .set("rise", 1)
                .set("fall", settings.retries().orElse(defaultRetries) + 1);
        return Optional.of(new Check(keys, command));
    }

    private Optional<Statement> firstOnly(List<Statement> statements, String reason) {
        statements.stream().skip(1).forEach(further -> {
            result.note(further, "Not translated. " + reason);
            further.skipBlock();
        });
        return statements.stream().findFirst();
    }

    private void http(Statement checker, GeneratedSection keys, Defaults settings) {
        Optional<Statement> url = firstOnly(checker.takeAll("url"), "A check requests only one path.");
        url.flatMap(block -> block.take("path")).ifPresent(path -> result.setText(keys, "path", path, path.word(1)));
        url.flatMap(block -> block.take("virtualhost"))
                .or(settings::host)
                .ifPresent(host -> result.setText(keys, "host", host, host.word(1)));
        keys.set("status", "200-299");
        url.flatMap(block -> block.take("status_code"))
                .ifPresent(status -> result.setText(keys, "status", status, arguments(status, " ")));
        url.flatMap(block -> block.take("digest"))
                .ifPresent(digest -> result.note(digest, "Not translated. Set expect to text that the body contains."));
        url.ifPresent(block -> expectedBody(block, keys));
    }

    private void expectedBody(Statement url, GeneratedSection keys) {
        boolean isPlain = url.take("regex_no_match", "regex_options").isEmpty();
        url.take("regex").ifPresent(regex -> {
            if (isPlain && !REGEX_OPERATOR.matcher(regex.word(1)).find()) {
                result.setText(keys, "expect", regex, regex.word(1));
            } else {
                result.note(regex, "Not translated. Set expect to plain text that the body contains.");
            }
        });
    }

    private void udp(Statement checker, GeneratedSection keys) {
        Optional<Statement> reply = checker.take("require_reply");
        if (reply.isEmpty()) {
            result.note(checker, "Carousel's check passes only if the backend responds.");
        }
        checker.take("payload").ifPresent(payload -> setHex(keys, "send_hex", payload));
        reply.filter(setting -> !setting.word(1).isEmpty()).ifPresent(setting -> setHex(keys, "expect_hex", setting));
    }

    private void setHex(GeneratedSection keys, String key, Statement setting) {
        String digits = arguments(setting, "");
        if (GeneratedSection.isWritable(digits) && HEX.matcher(digits).matches()) {
            keys.set(key, digits);
        } else {
            result.note(setting, "Not translated. Expected at most 200 pairs of hexadecimal digits, without masks.");
        }
    }

    private void dns(Statement checker, GeneratedSection keys) {
        checker.take("name").ifPresent(name -> result.setText(keys, "query", name, name.word(1)));
        checker.take("type")
                .ifPresent(type ->
                        result.setText(keys, "query_type", type, type.word(1).toLowerCase(Locale.ROOT)));
    }

    private Optional<String> command(Statement block, String keyword) {
        Optional<Statement> setting = block.take(keyword);
        String command = setting.map(found -> arguments(found, " ").strip()).orElse("");
        if (command.isEmpty()) {
            result.note(block, "Not translated. Expected a line \"" + keyword + " COMMAND\" without a condition.");
            return Optional.empty();
        }
        boolean hasQuotedArgument = setting.stream()
                .anyMatch(found -> found.words().size() > 2
                        && command.split(" ", -1).length >= found.words().size());
        if (hasQuotedArgument || QUOTING.matcher(command).find() || !GeneratedSection.isWritable(command)) {
            result.note(
                    setting.orElse(block),
                    "Not translated. Expected a command without quotes or braces in it. Move it into a script.");
            return Optional.empty();
        }
        return Optional.of(command);
    }

    private static String arguments(Statement statement, String separator) {
        return String.join(
                separator, statement.words().subList(1, statement.words().size()));
    }

    private Optional<Integer> interval(Statement block, String keyword) {
        return result.takeMillis(block, keyword, MIN_INTERVAL_MILLIS, MAX_INTERVAL_MILLIS);
    }

    private Optional<Integer> timeout(Statement block, String keyword) {
        return result.takeMillis(block, keyword, MIN_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
    }
}
