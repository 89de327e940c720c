# Guards an application: sends it signals, and ends all that is left of it when the node is gone, however that came. What the application starts has $1 and
# this shell's id in its environment. Lines of standard input:
#   SIGNAL PROCESS  sends a signal to an instance and its process group
#   group PROCESS   an instance has come
#   left PROCESS    it has ended; the rest of its group goes, too
#   all PROCESS     kills an instance and all processes that it has started
#   leave SECONDS   the supervisor goes; unless another comes in time, the application ends
#   stay            another has come
#   end             nothing is left to guard
mark=CAROUSEL_SAM_GUARD=$1$$
group=0
patience=

end_all() {
    [ "$group" = 0 ] || kill -s KILL -- "-$group"
    # what has left the group; at least twice, for what was just being started
    for pass in 1 2 3 4 5; do
        files=$(grep -lzxF -e "$mark" /proc/[0-9]*/environ)
        [ -n "$files" ] || [ "$pass" = 1 ] || break
        for file in $files; do
            process=${file#/proc/}
            kill -s KILL "${process%/environ}"
        done
    done
}

while read -r word value; do
    case $word in
        group) group=$value ;;
        left)
            group=0
            kill -s KILL -- "-$value"
            ;;
        all)
            group=$value
            end_all
            ;;
        leave)
            (
                trap 'kill "$pause"; exit' TERM
                sleep "$value" &
                pause=$!
                wait "$pause"
                end_all
            ) &
            patience=$!
            ;;
        stay)
            [ -z "$patience" ] || kill "$patience"
            patience=
            ;;
        end) exit ;;
        # a process that was just started has no group of its own yet
        *) kill -s "$word" -- "-$value" || kill -s "$word" "$value" ;;
    esac
done 2> /dev/null
[ -z "$patience" ] || kill "$patience" 2> /dev/null
end_all 2> /dev/null
