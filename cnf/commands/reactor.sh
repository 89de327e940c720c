# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# Keeps custom distributions buildable, and out of each other's builds. Part of ./carousel.

custom_distributions() {
    # A distribution that was deleted can still be listed in pom.xml.
    {
        names_of_distributions | tr ' ' '\n'
        sed -n 's#.*<module>launcher/distributions/\([^<]*\)</module>.*#\1#p' "$root/pom.xml"
    } | sort -u | grep -v -x -e minimal -e standard -e full -e satellite || true
}

# update_parent_version POM: a generated POM names the version of its parent, which changes with every release.
update_parent_version() {
    [ -f "$1" ] || return 0
    release=$(sed -n 's/^  <version>\(.*\)<\/version>.*/\1/p' "$root/pom.xml")
    awk -v release="$release" '
        /<parent>/ { in_parent = 1 }
        in_parent && sub(/<version>[^<]*<\/version>/, "<version>" release "</version>") { in_parent = 0 }
        /<\/parent>/ { in_parent = 0 }
        { print }' "$1" > "$1.new"
    if cmp -s "$1" "$1.new"; then
        rm -f "$1.new"
    else
        mv -f "$1.new" "$1"
    fi
}

# Sets reactor_pom to a POM that lists no custom distribution except the one being built. Maven reads all modules before
# it builds any, so one broken POM would fail every build.
select_reactor() {
    reactor_pom=pom.xml
    customs=$(custom_distributions)
    [ -n "$customs" ] || return 0
    reactor_pom=.reactor.xml
    cp "$root/pom.xml" "$root/$reactor_pom"
    for custom in $customs; do
        update_parent_version "$distributions/$custom/pom.xml"
        entry="<module>launcher/distributions/$custom</module>"
        sed -i "s#$entry##" "$root/$reactor_pom"
        if [ "$custom" = "${distribution_name:-}" ]; then
            sed -i "s#</modules>#$entry&#" "$root/$reactor_pom"
        fi
    done
}
