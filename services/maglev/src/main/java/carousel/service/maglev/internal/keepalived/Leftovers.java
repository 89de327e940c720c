package carousel.service.maglev.internal.keepalived;

import java.util.List;
import java.util.regex.Pattern;

/** States the consequence of each statement that no translator has taken. */
final class Leftovers {
    /** {@code isHarmless} makes the text a {@linkplain Translation#remarks remark}. */
    private record Rule(Pattern keywords, boolean isHarmless, String consequence) {}

    private static final List<Rule> RULES = List.of(
            harmless(
                    "notification_email.*|smtp_(server|connect_timeout|helo_name|alert.*)|no_email_faults|no_checker_emails",
                    "No mail is sent. Use a notify command, or the section notify."),
            harmless(
                    "enable_script_security",
                    "The owner and mode of a script's file are not checked, so keep it writable only for root."),
            harmless(
                    "(vrrp_)?(skip_check_adv_addr|check_unicast_src|lower_prio_no_advert|higher_prio_send_advert)"
                            + "|vrrp_(version|mcast_group[46]|rx_bufs.*)|unicast_ttl|old_unicast_checksum|down_timer_adverts",
                    "It tunes VRRP's messages, which the ring replaces."),
            harmless(
                    "(vrrp_)?(garp|gna)_(interval|lower_prio_.*|extra_if)|vrrp_garp_master_.*|vrrp_min_garp|garp_group",
                    "Announcements are not spaced out, and the owner repeats them after every merge of the ring."),
            harmless(
                    "max_auto_priority|min_auto_priority_delay|(vrrp|checker|bfd)_(priority|no_swap|rt_priority|rlimit_rt.*"
                            + "|cpu_affinity|netlink_.*)|.*process_names?|lvs_(id|flush.*|netlink_.*)|debug|log_.*|umask"
                            + "|dynamic_interfaces|linkbeat_.*|vrrp_(iptables|ipsets)|nftables.*|nat_mask|warmup|ha_suspend",
                    "It concerns keepalived's own process, and has no effect here."),
            harmless("default_interface", "It applies only to static addresses, which are not translated."),
            harmless("init_fail|alpha", "The node always waits for the first result of a check."),
            different(
                    "vrrp_strict|strict_mode|no_accept",
                    "The owner accepts packets to its addresses, which keepalived may have dropped. Filter them in the firewall."),
            different(
                    "dont_track_primary",
                    "The owner gives the address up when its interface loses the link, which keepalived ignored."),
            different(
                    "use_vmac|use_ipvlan|vmac_xmit_base",
                    "The owner uses its interface's MAC address, so neighbours that ignore gratuitous ARP lose the address at a failover."),
            different(
                    "virtual_(routes|rules)",
                    "They are not set, so traffic that needs them fails. Set them in notify commands."),
            different(
                    "static_(ipaddress|routes|rules)",
                    "They disappear when keepalived stops. Add them to the host's network configuration."),
            different(
                    "(vrrp_)?track_file|track_bfd|bfd_instance",
                    "It changes no priority and does not move the address. Use a check of type command."),
            different(
                    "sorry_server.*", "Connections fail while no backend is up, instead of going to the sorry server."),
            different(
                    "notify_(up|down|deleted|priority_changes)|quorum_(up|down)|omega"
                            + "|(vrrp_|lvs_)?notify_fifo.*|(startup|shutdown)_script.*",
                    "No program runs for this event, so what it did is left undone."),
            different("quorum|hysteresis", "The address is served as long as one backend is up."),
            different(
                    "inhibit_on_failure",
                    "The connections to a backend end when its check fails, instead of draining."),
            different("[ul]threshold", "The number of connections to a backend is not limited."),
            different("ops", "All datagrams of a UDP flow go to one backend."),
            different("connect_ip", "The check goes to the backend's own address, so it may give another result."),
            different("bindto|bind_(if|port)|fwmark", "The check uses the host's ordinary route and source address."),
            different(
                    "misc_dynamic", "The exit status does not set a weight. Any status but 0 takes the backend down."),
            different(
                    "enable_(snmp.*|traps|dbus)|snmp_socket",
                    "Tools that query keepalived get no data. Use the metrics."),
            different(
                    "[$@~].*",
                    "The line has no effect, because parameters, conditions and sequences are not expanded. Expand them first."));

    private static final Rule UNKNOWN = different(
            ".*", "Carousel has no such setting here, so it has no effect. Check whether keepalived has used it.");

    private Leftovers() {}

    private static Rule harmless(String keywords, String consequence) {
        return new Rule(Pattern.compile(keywords), true, consequence);
    }

    private static Rule different(String keywords, String consequence) {
        return new Rule(Pattern.compile(keywords), false, consequence);
    }

    static void report(Statement file, Translation result) {
        for (Statement statement : file.remaining()) {
            if (statement.keyword().startsWith("lvs_sync_daemon")) {
                reportSyncDaemon(statement, result);
                continue;
            }
            Rule rule = RULES.stream()
                    .filter(one -> one.keywords().matcher(statement.keyword()).matches())
                    .findFirst()
                    .orElse(UNKNOWN);
            if (rule.isHarmless()) {
                result.remark(statement, rule.consequence());
            } else {
                result.note(statement, rule.consequence());
            }
        }
    }

    private static void reportSyncDaemon(Statement statement, Translation result) {
        if (result.maglev().section("pool").keys("").containsValue("nat")) {
            result.note(statement, "The nodes share no NAT state, so a failover breaks running downloads.");
        } else {
            result.remark(statement, "It is not needed, because all nodes select the same backend for a connection.");
        }
    }
}
