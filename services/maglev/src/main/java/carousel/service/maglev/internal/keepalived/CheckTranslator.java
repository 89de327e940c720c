package carousel.service.maglev.internal.keepalived;

import static carousel.service.maglev.internal.keepalived.Translation.MAX_INTERVAL_MILLIS;
import static carousel.service.maglev.internal.keepalived.Translation.MAX_PORT;

import carousel.common.process.CommandArguments;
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

    private static final String ANY_BODY =
            "Any body passes the check. Set expect to plain text that the body must contain.";

    private static final String[] CHECKERS = {
        "tcp_check", "http_get", "ssl_get", "udp_check", "dns_check", "ping_check", "smtp_check", "misc_check"
    };
    private static final Pattern REGEX_OPERATOR = Pattern.compile("[\\\\^$.|?*+()\\[\\]{}]");
    private static final Pattern ONE_WORD = Pattern.compile("\\S+");
    private static final Pattern HEX = Pattern.compile("([0-9a-fA-F]{2})+");

    /**
     * A health check.
     *
     * @param command the program and its arguments, or an empty list for other types
     */
    record Check(GeneratedSection keys, List<String> command) {
        boolean isSameAs(Check other) {
            return keys.keys("").equals(other.keys.keys("")) && command.equals(other.command);
        }
    }

    private final Translation result;
    private final Commands commands;

    CheckTranslator(Translation result, Commands commands) {
        this.commands = commands;
        this.result = result;
    }

    /** Adds a check to the configuration and returns its name. */
    String add(String wantedName, Check check) {
        String name = result.maglev().section("check").add(wantedName, check.keys());
        GeneratedSection programs = result.maglev().section("command");
        if (!check.command().stream().allMatch(ONE_WORD.asMatchPredicate())) {
            programs.section(name).set("quoted", CommandArguments.join(check.command()));
        } else if (!check.command().isEmpty()) {
            programs.set(name, String.join(" ", check.command()));
        }
        return name;
    }

    Optional<Check> ofScript(Statement script, String consequence) {
        int intervalMillis = interval(script, "interval").orElse(1000);
        GeneratedSection keys = new GeneratedSection()
                .set("type", "command")
                .set("interval_ms", intervalMillis)
                .set("timeout_ms", timeout(script, "timeout").orElse(Math.min(intervalMillis, MAX_TIMEOUT_MILLIS)))
                .set("rise", result.takeInteger(script, 1, MAX_REPEATS, "rise").orElse(1))
                .set("fall", result.takeInteger(script, 1, MAX_REPEATS, "fall").orElse(1));
        return commands.ofBlock(script, "script", consequence).map(command -> new Check(keys, command));
    }

    /** The check settings of a virtual server, which its real servers and their checkers can override. */
    record Defaults(
            int intervalMillis,
            int timeoutMillis,
            int retryMillis,
            Optional<Integer> retries,
            Optional<Statement> host) {
        static final Defaults OF_KEEPALIVED = new Defaults(60_000, 5000, 1000, Optional.empty(), Optional.empty());
    }

    Defaults override(Defaults outer, Statement block) {
        return new Defaults(
                interval(block, "delay_loop").orElse(outer.intervalMillis()),
                timeout(block, "connect_timeout").orElse(outer.timeoutMillis()),
                result.takeMillis(block, "delay_before_retry", 0, MAX_INTERVAL_MILLIS)
                        .orElse(outer.retryMillis()),
                result.takeInteger(block, 0, MAX_REPEATS - 1, "retry", "nb_get_retry")
                        .or(outer::retries),
                block.take("virtualhost").or(outer::host));
    }

    /** Translates the first checker of a real server. */
    Optional<Check> ofRealServer(Statement server, int port, Defaults ofVirtualServer) {
        Defaults ofServer = override(ofVirtualServer, server);
        Optional<Statement> first =
                firstOnly(server.takeAll(CHECKERS), "A pool has only one check, so this one does not run.");
        if (first.isEmpty()) {
            return Optional.empty();
        }
        Statement checker = first.get();
        Defaults settings = override(ofServer, checker);
        GeneratedSection keys = new GeneratedSection();
        List<String> command = List.of();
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
            case "smtp_check" -> {
                keys.set("type", "tcp").set("expect", "220");
                result.note(checker, "Only the greeting is checked, so a server that rejects HELO stays up.");
            }
            case "misc_check" -> {
                keys.set("type", "command");
                command = commands.ofBlock(checker, "misc_path", "The backend is not checked.")
                        .orElse(List.of());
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
        int retries = settings.retries().orElse(defaultRetries);
        if (retries > 0 && settings.retryMillis() != settings.intervalMillis()) {
            result.remark(
                    checker,
                    "Retries wait for interval_ms. The backend is down " + (long) retries * settings.intervalMillis()
                            + " ms after the first failure, instead of " + (long) retries * settings.retryMillis()
                            + " ms.");
        }
        keys.set("interval_ms", settings.intervalMillis())
                .set("timeout_ms", timeout(checker, "misc_timeout").orElse(settings.timeoutMillis()))
                .set("rise", 1)
                .set("fall", retries + 1)
                .set("via", "backend");
        return Optional.of(new Check(keys, command));
    }

    private Optional<Statement> firstOnly(List<Statement> statements, String reason) {
        statements.stream().skip(1).forEach(further -> {
            result.note(further, reason);
            further.skipBlock();
        });
        return statements.stream().findFirst();
    }

    private void http(Statement checker, GeneratedSection keys, Defaults settings) {
        Optional<Statement> url = firstOnly(
                checker.takeAll("url"), "A check requests only one path, so a failure of this one goes unnoticed.");
        url.flatMap(block -> block.take("path")).ifPresent(path -> result.setText(keys, "path", path, path.word(1)));
        url.flatMap(block -> block.take("virtualhost"))
                .or(settings::host)
                .ifPresent(host -> result.setText(keys, "host", host, host.word(1)));
        keys.set("status", "200-299");
        url.flatMap(block -> block.take("status_code"))
                .ifPresent(status -> result.setText(keys, "status", status, arguments(status, " ")));
        url.flatMap(block -> block.take("digest")).ifPresent(digest -> result.note(digest, ANY_BODY));
        url.ifPresent(block -> expectedBody(block, keys));
    }

    private void expectedBody(Statement url, GeneratedSection keys) {
        boolean isPlain = url.take("regex_no_match", "regex_options").isEmpty();
        url.take("regex").ifPresent(regex -> {
            if (isPlain && !REGEX_OPERATOR.matcher(regex.word(1)).find()) {
                result.setText(keys, "expect", regex, regex.word(1));
            } else {
                result.note(regex, ANY_BODY);
            }
        });
    }

    private void udp(Statement checker, GeneratedSection keys) {
        Optional<Statement> reply = checker.take("require_reply");
        if (reply.isEmpty()) {
            result.note(checker, "The check passes only if the backend responds, so a silent service is taken down.");
        }
        checker.take("payload").ifPresent(payload -> setHex(keys, "send_hex", payload));
        reply.filter(setting -> !setting.word(1).isEmpty()).ifPresent(setting -> setHex(keys, "expect_hex", setting));
    }

    private void setHex(GeneratedSection keys, String key, Statement setting) {
        String digits = arguments(setting, "");
        if (GeneratedSection.isWritable(digits) && HEX.matcher(digits).matches()) {
            keys.set(key, digits);
        } else {
            result.note(
                    setting,
                    "Expected at most 200 pairs of hexadecimal digits, without masks. " + Translation.DEFAULT_APPLIES);
        }
    }

    private void dns(Statement checker, GeneratedSection keys) {
        checker.take("name").ifPresent(name -> result.setText(keys, "query", name, name.word(1)));
        checker.take("type")
                .ifPresent(type ->
                        result.setText(keys, "query_type", type, type.word(1).toLowerCase(Locale.ROOT)));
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
