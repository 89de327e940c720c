# shellcheck shell=sh
# sh compiler-need.sh HOME DIRECTORY...
# Prints why a node's bundles need the JVM's optimising compiler (C2), or nothing. The directories are those with the
# user's bundles. Without C2, a node needs far less CPU time in its first hours, but computes slowly in Java.
# carousel-node runs this before the JVM starts, and the node whenever these files change.
home=$1
shift
export LC_ALL=C

# need REASON: prints its first line, and exits.
need() {
    printf '%s\n' "$1" | head -n 1
    exit 0
}

for directory in "$@"; do
    for bundle in "$directory"/*.jar; do
        [ ! -e "$bundle" ] || need "the bundle $bundle is deployed"
    done
done

crypto=
bundles=$(cat "$home/bundles/LIST" 2> /dev/null || ls "$home/bundles")
for bundle in $bundles; do
    case $bundle in
        carousel.satellite-* | carousel.sample.* | carousel.itest.*) need "the distribution has the bundle $bundle" ;;
        carousel.crypto.libcrypto-*) crypto=libcrypto ;;
        carousel.crypto.*) crypto=${crypto:-java} ;;
        carousel.* | org.apache.felix.* | org.osgi.* | netty-* | jna-* | lz4-java-* | xz-* | zstd-jni-*) ;;
        gson-* | jsr305-* | prometheus-metrics-*) ;;
        *) need "the distribution has the bundle $bundle" ;;
    esac
done

# The dynamic linker prints an error if it cannot load the library.
if [ "$crypto" = java ] || { [ "$crypto" = libcrypto ] && [ -n "$(LD_PRELOAD=libcrypto.so.3 sh -c : 2>&1)" ]; }; then
    need "only crypto providers in Java are available"
fi
