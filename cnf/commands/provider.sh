# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The command new-provider. Part of ./carousel.

templates=$root/launcher/provider-template

help_new_provider() {
    cat << 'END'
./carousel new-provider application|transport|service|crypto|compression NAME [DIR]
./carousel new-provider api DIR
Writes a workspace of its own for a bundle of yours: pom.xml, bnd.bnd, one class that works, and its test, all with comments. It needs nothing of
Carousel but carousel.api, which is put into its folder lib. "mvn package" there builds the jar; dropped into the deploy folder of a running
node it is used at once. With "api", carousel.api alone is put (again) into such a workspace.

  NAME        small letters, digits and dashes; of a transport, what knet_transport will say; of a service, its name
  DIR         the folder, not there yet; ./NAME unless given
  --api JAR   take this jar of carousel.api instead of building it

Exit status: 0 written, 1 it is there already or carousel.api cannot be built, 2 wrong use.
END
}

new_provider() {
    jar=
    kind=
    name=
    workspace=
    while [ $# -gt 0 ]; do
        case $1 in
            --api)
                [ $# -ge 2 ] || misuse "--api needs a value"
                jar=$2
                shift
                ;;
            -*) misuse "new-provider does not know \"$1\"" ;;
            *)
                if [ -z "$kind" ]; then
                    kind=$1
                elif [ "$kind" != api ] && [ -z "$name" ]; then
                    name=$1
                elif [ -z "$workspace" ]; then
                    workspace=$1
                else
                    misuse "new-provider takes no more than a kind, a name and a folder"
                fi
                ;;
        esac
        shift
    done
    case $kind in
        application | transport | service | crypto | compression)
            case $name in
                "" | [!a-z]* | *- | *[!a-z0-9-]*) misuse "\"$name\" cannot be the name of a $kind: use small letters, digits and dashes, a letter first" ;;
            esac
            [ -n "$workspace" ] || workspace=$name
            [ ! -e "$workspace" ] || fail 1 "$workspace is there already"
            install_api
            write_workspace
            echo "$workspace: edit src/main/java/$(echo "$package" | tr . /)/$class.java; \"mvn package\" there builds it"
            ;;
        api)
            [ -f "$workspace/pom.xml" ] || misuse "\"$workspace\" is no folder with a workspace"
            install_api
            use_new_api
            echo "$workspace/lib has carousel.api $api_version"
            ;;
        "") misuse "new-provider needs to know what: application, transport, service, crypto or compression" ;;
        *) misuse "new-provider does not know \"$kind\": application, transport, service, crypto or compression" ;;
    esac
}

# Puts carousel.api into the workspace's lib, a Maven repository. Maven copies the jar into the user's local repository. Its version
# therefore contains a checksum: the copy never replaces another artifact, and Maven never uses an older copy instead.
install_api() {
    release=$(sed -n 's/.*<artifactId>carousel.cnf<.*<version>\(.*\)<\/version>.*/\1/p' "$root/bundles/api/pom.xml")
    if [ -z "$jar" ]; then
        build_module bundles/api "$root/bundles/api/target/built"
        jar=$root/bundles/api/target/carousel.api-$release.jar
    fi
    [ -r "$jar" ] || fail 1 "$jar cannot be read"
    api_version=$release-workspace-$(sha256sum < "$jar" | cut -c 1-12)
    repository=$workspace/lib/carousel/carousel.api/$api_version
    mkdir -p "$repository"
    cp "$jar" "$repository/carousel.api-$api_version.jar"
    sed "s/@API_VERSION@/$api_version/" "$templates/api.pom.in" > "$repository/carousel.api-$api_version.pom"
}

# Makes an existing workspace depend on the carousel.api that install_api has put there, and deletes the earlier ones.
use_new_api() {
    dependency='<artifactId>carousel\.api</artifactId>[[:space:]]*<version>'
    sed -i -z "s#\($dependency\)[^<]*#\1$api_version#g" "$workspace/pom.xml"
    grep -qF "<version>$api_version<" "$workspace/pom.xml" ||
        fail 1 "$workspace/pom.xml has no version directly after the artifactId carousel.api; set that dependency's version to $api_version"
    find "$workspace/lib/carousel/carousel.api" -mindepth 1 -maxdepth 1 ! -name "$api_version" -exec rm -rf {} +
}

write_workspace() {
    package=example.$(echo "$name" | tr -d -)$kind
    class=$(echo "$name-$kind" | awk -F - '{ for (i = 1; i <= NF; i++) printf "%s%s", toupper(substr($i, 1, 1)), substr($i, 2) }')
    for source in pom.xml bnd.bnd; do
        fill "$templates/workspace/$source.in" "$workspace/$source"
    done
    for part in main: test:Test; do
        sources=$workspace/src/${part%%:*}/java/$(echo "$package" | tr . /)
        mkdir -p "$sources"
        fill "$templates/$kind/Provider${part#*:}.java.in" "$sources/$class${part#*:}.java"
    done
    mkdir "$workspace/.mvn"
    echo "-Daether.offline.protocols=file" > "$workspace/.mvn/maven.config" # lib is there without a network, too
    echo target/ > "$workspace/.gitignore"
}

fill() {
    sed -e "s/@KIND@/$kind/g" -e "s/@NAME@/$name/g" -e "s/@PACKAGE@/$package/g" -e "s/@CLASS@/$class/g" -e "s/@API_VERSION@/$api_version/g" "$1" > "$2"
}
