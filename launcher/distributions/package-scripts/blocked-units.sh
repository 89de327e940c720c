# shellcheck shell=sh
# A removal keeps the drop-ins of singletons. Without them, an enabled unit would start at boot on every host.

# print_blocked_units DIRECTORY: names each unit in that directory of systemd that stays blocked, and how to free it.
print_blocked_units() {
    for drop_in in "$1"/*.d/zz-carousel.conf; do
        [ -e "$drop_in" ] || continue
        unit=${drop_in%.d/*}
        printf '%s\n' "carousel: ${unit##*/} stays blocked, so that a singleton cannot start on several hosts." \
            "To free it, first make sure that it cannot run here and on another host at the same time. Then run:" \
            "    rm '$drop_in' && systemctl daemon-reload"
    done
}
