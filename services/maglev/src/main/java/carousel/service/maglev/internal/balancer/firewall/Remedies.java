package carousel.service.maglev.internal.balancer.firewall;

import carousel.api.internal.config.AddressText;
import java.net.Inet4Address;
import java.net.InetAddress;

/** The commands that open the forward hook in the common firewalls. */
final class Remedies {
    private Remedies() {}

    /** Returns the rules for all packets to a destination, or from a source. */
    static String allow(InetAddress address, boolean isSource) {
        String text = AddressText.of(address);
        String side = isSource ? "source" : "destination";
        return rules(
                "ufw route allow " + (isSource ? "from " : "to ") + text,
                address,
                side + " address=" + text,
                "--" + side + " " + text,
                family(address) + (isSource ? " saddr " : " daddr ") + text);
    }

    /** Returns the rules for the connections that NAT has translated from a virtual address to a backend. */
    static String allowTranslated(InetAddress address, InetAddress backend) {
        String text = AddressText.of(address);
        return rules(
                        "ufw route allow to " + AddressText.of(backend),
                        address,
                        "destination address=" + AddressText.of(backend),
                        "-m conntrack --ctstate DNAT --ctorigdst " + text,
                        "ct original " + family(address) + " daddr " + text)
                + " For ufw and firewalld, repeat the rule for each backend.";
    }

    private static String rules(String ufw, InetAddress address, String firewalld, String iptables, String nftables) {
        // firewall-cmd accepts only one kind of change in a call.
        String policy = "; firewall-cmd --permanent --policy carousel ";
        return "ufw: \"" + ufw + "\". firewalld: \"firewall-cmd --permanent --new-policy carousel" + policy
                + "--add-ingress-zone ANY" + policy + "--add-egress-zone ANY" + policy + "--add-rich-rule 'rule"
                + " family=" + version(address) + " " + firewalld + " accept'; firewall-cmd --reload\". Docker: \""
                + (address instanceof Inet4Address ? "iptables" : "ip6tables") + " -I DOCKER-USER " + iptables
                + " -j ACCEPT\". nftables: \"" + nftables + " accept\" in each forward chain.";
    }

    /** Returns the rules that exempt the packets to an address from connection tracking. */
    static String untrack(InetAddress address) {
        String text = AddressText.of(address);
        return "firewalld: \"firewall-cmd --permanent --direct --add-rule " + version(address) + " raw PREROUTING 0 -d "
                + text + " -j CT --notrack; firewall-cmd --reload\". Other firewalls: accept the packets to " + text
                + " before the rule that drops the state invalid.";
    }

    /** Returns the name of the address's protocol in nftables. */
    static String family(InetAddress address) {
        return address instanceof Inet4Address ? "ip" : "ip6";
    }

    private static String version(InetAddress address) {
        return address instanceof Inet4Address ? "ipv4" : "ipv6";
    }
}
