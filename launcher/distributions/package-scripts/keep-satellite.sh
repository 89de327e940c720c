# shellcheck shell=sh

# keep_satellite INSTALLED NEW: exits if a stock package "carousel" would upgrade a satellite. Releases up to 0.7.0 gave
# that name to the package of every distribution.
keep_satellite() {
    case "$1 to $2" in
        *:*) ;;
        *+satellite\ to*)
            echo "carousel: the installed version $1 is a satellite. Install the package carousel-satellite instead." >&2
            exit 1
            ;;
    esac
}
