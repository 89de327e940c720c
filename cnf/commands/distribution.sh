# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The commands for distributions: dist and new-distribution. Part of ./carousel.

help_dist() {
    cat << 'END'
./carousel dist NAME [--deb]
Builds the distribution NAME (minimal, standard, full, or one of your own) and prints the paths of its folder, its archive, its executable
jar, and its list of parts (CycloneDX). The first three run anywhere with a Java 17 or newer, without this clone and without a network.
With --deb it also makes a Debian package, without Debian's tools: where that is installed, the service "corosync" is a Carousel node.
The same sources make the same bytes. When bundles for it cannot be found, it says what is missing and what there is instead.
Exit status: 0 built, 1 not, 2 there is no such distribution.
END
}

dist() {
    package=
    for argument in "$@"; do
        shift
        case $argument in
            --deb) package=yes ;;
            -*) misuse "dist does not know \"$argument\"" ;;
            *) set -- "$@" "$argument" ;;
        esac
    done
    [ $# -eq 1 ] || misuse "dist takes the name of one distribution: $(names_of_distributions)"
    build_distribution "$1"
    own_version=$(cat "$distribution/lib/VERSION")
    time=$(sed -n 's/.*<project.build.outputTimestamp>\(.*\)<.*/\1/p' "$root/pom.xml")
    output=$distributions/$1/target/carousel-$1-$own_version
    build_module launcher/distributor "$root/launcher/distributor/target/built" launcher/distributor
    find_java java
    classes=$root/launcher/distributor/target/classes:$(cat "$root/launcher/distributor/target/class-path")
    "$JAVA" -XX:TieredStopAtLevel=1 -Dslf4j.internal.verbosity=ERROR -cp "$classes" \
        carousel.distributor.PartsListCommand "$distribution" "$distributions/$1/target/origins" "$1" "$own_version" "$time" "$output.cdx.json" ||
        exit 1
    if [ -n "$package" ]; then
        "$JAVA" -XX:TieredStopAtLevel=1 -cp "$classes" \
            carousel.distributor.DebianPackageCommand "$distribution" "$distributions/debian" "$1" "$own_version" "$time" "$output.deb" || exit 1
    fi
    echo "$distribution"
    echo "$output.tar.gz"
    echo "$output.jar"
    echo "$output.cdx.json"
    [ -z "$package" ] || echo "$output.deb"
}

help_new_distribution() {
    cat << 'END'
./carousel new-distribution NAME
Writes launcher/distributions/NAME/node.bndrun, which says what shall be in a distribution of your own, with comments to be edited, and
adds the folder to the build. "./carousel dist NAME" then builds it, "./carousel start -d NAME" starts a node of it.
Exit status: 0 written, 1 it is there already, 2 wrong use.
END
}

new_distribution() {
    [ $# -eq 1 ] || misuse "new-distribution takes one name"
    case $1 in
        "" | template | target | common | *[!a-z0-9-]* | -*) misuse "\"$1\" cannot be the name of a distribution: use small letters, digits and dashes" ;;
    esac
    folder=$distributions/$1
    [ ! -e "$folder" ] || fail 1 "there is a distribution \"$1\" already: $folder"
    mkdir "$folder"
    sed "s/NAME/$1/g" "$distributions/template/pom.xml.in" > "$folder/pom.xml"
    sed "s/NAME/$1/g" "$distributions/template/distribution.bndrun" > "$folder/node.bndrun"
    sed "s#^\( *\)<module>launcher/distributions/full</module>#&\\
\1<module>launcher/distributions/$1</module>#" "$root/pom.xml" > "$root/pom.xml.new"
    mv -f "$root/pom.xml.new" "$root/pom.xml"
    echo "$folder/node.bndrun says what is in it; \"./carousel dist $1\" builds it"
}
