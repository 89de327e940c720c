# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The command new-provider. Part of ./carousel.

templates=$root/launcher/provider-template

help_new_provider() {
    cat << 'END'
./carousel new-provider application|transport|service|crypto|compression NAME [DIR]
./carousel new-provider api DIR
Creates a standalone Maven workspace for your own bundle, with pom.xml, bnd.bnd, a working example class and its test.
Its only dependency on Carousel, carousel.api, is copied to its lib directory. Build the jar with "mvn package", and
copy it to the deploy directory of a running node. The kind "api" updates carousel.api in an existing workspace.

  NAME        lower-case letters, digits and dashes; a transport is selected by this name in knet_transport
  DIR         the directory to create (default: ./NAME)
  --api JAR   use this carousel.api jar instead of building it

Exit status: 0 success, 1 the directory already exists or carousel.api cannot be built, 2 usage error.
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
            -*) misuse "unknown option \"$1\" for new-provider" ;;
            *)
                if [ -z "$kind" ]; then
                    kind=$1
                elif [ "$kind" != api ] && [ -z "$name" ]; then
                    name=$1
                elif [ -z "$workspace" ]; then
                    workspace=$1
                else
                    misuse "new-provider takes at most a kind, a name and a directory"
                fi
                ;;
        esac
        shift
    done
    case $kind in
        application | transport | service | crypto | compression)
            case $name in
                "" | [!a-z]* | *- | *[!a-z0-9-]*) misuse "\"$name\" is not a valid $kind name: use lower-case letters, digits and dashes, and begin with a letter" ;;
            esac
            [ -n "$workspace" ] || workspace=$name
            [ ! -e "$workspace" ] || fail 1 "$workspace already exists"
            install_api
            write_workspace
            echo "$workspace: edit src/main/java/$(echo "$package" | tr . /)/$class.java; \"mvn package\" there builds it"
            ;;
        api)
            [ -f "$workspace/pom.xml" ] || misuse "\"$workspace\" is not a workspace: it has no pom.xml"
            install_api
            use_new_api
            echo "$workspace/lib has carousel.api $api_version"
            ;;
        "") misuse "new-provider needs a kind: application, transport, service, crypto or compression" ;;
        *) misuse "unknown kind \"$kind\": use application, transport, service, crypto or compression" ;;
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
