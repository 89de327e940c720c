# Runs an application as a child subreaper (prctl(2)), so that every orphan among its descendants becomes a child of
# this process. Exits with the status of the application's main process, after the last descendant. If the main process
# exits by itself, its process group gets SIGNAL, and the other groups get SIGTERM. SIGTERM to this process kills all
# descendants; the supervisor or the guard sends it when the time to stop is over. SIGURG announces a stop for which the
# guard signals the main process's group: the exit status is then that of SIGKILL if any descendant has to be killed.
# SIGWINCH says that the stop signal is SIGINT or SIGQUIT, which a shell's background jobs ignore.
#   reaper.pl NUMBER SIGNAL COMMAND...     NUMBER is that of the system call prctl
# Standard error gets these lines for the supervisor:
#   1. the pid of the main process
#   2. the number of processes that it has left: at its exit, or at the end of an announced stop. It begins with "+" if
#      the main process has exited by itself, and this process now waits for the others.
#   3. "stopped", if those processes have all exited without a kill
# The script uses no module, so that it starts quickly and needs only the interpreter.
my $PR_SET_CHILD_SUBREAPER = 36;
my $WNOHANG = 1;
my $KILLED_STATUS = 137;
my ($main, $is_terminated, $is_stopping, $is_interrupted, $was_orphan_killed);
$SIG{TERM} = sub { $is_terminated = 1; kill 'KILL', $main if $main };

if ($ARGV[0] ne 'wait') {
    my $prctl = 0 + shift @ARGV;
    my $signal = shift @ARGV;
    syscall($prctl, $PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0 or die "prctl failed: $!\n";
    $main = fork;
    defined $main or die "fork failed: $!\n";
    if ($main == 0) {
        $SIG{TERM} = 'DEFAULT';
        # The supervisor may have sent its stop signal while this process still had the handler above.
        kill 'TERM', $$ if $is_terminated;
        setpgrp 0, 0;
        open STDERR, '>&', STDOUT;
        $ENV{CAROUSEL_SAM_GUARD} = delete $ENV{CAROUSEL_SAM_REAPER};
        delete $ENV{PERL_BADLANG};
        exec { $ARGV[0] } @ARGV;
        print STDERR "Cannot run $ARGV[0]: $!\n";
        exit 127;
    }
    # Drop the command from the arguments, or "pgrep -f" would find the application twice. An assignment to $0 would
    # also overwrite the mark in the environment.
    $SIG{TERM} = 'IGNORE';
    kill 'KILL', $main if $is_terminated;
    exec $^X, $0, 'wait', $main, $signal;
    kill 'KILL', $main;
    die "exec failed: $!\n";
}
$main = $ARGV[1];
my $stop_signal = $ARGV[2];
kill 'KILL', $main if $is_terminated;
$SIG{$_} = 'IGNORE' for qw(PIPE HUP INT QUIT USR1 USR2);
$SIG{WINCH} = sub { $is_interrupted = 1 };
$SIG{URG} = sub { $is_stopping = 1 };
syswrite STDERR, "$main\n";

my $exited;
do { $exited = waitpid -1, 0 } until $exited == $main || $exited < 0;
my $status = $? & 127 ? 128 + ($? & 127) : $? >> 8;
my $main_group = $main;
undef $main;

# Returns the pid and the process group of each child.
sub children {
    my @children;
    opendir my $processes, '/proc' or return;
    for my $pid (grep { /^\d+$/ } readdir $processes) {
        open my $file, '<', "/proc/$pid/stat" or next;
        sysread $file, my $line, 512 or next;
        my ($parent, $group) = $line =~ /.*\) \S (\d+) (\d+)/s or next;
        push @children, [$pid, $group] if $parent == $$;
    }
    return @children;
}

# Reaps the children that have exited, and returns whether any is left.
sub has_children {
    my $pid;
    while (($pid = waitpid -1, $WNOHANG) > 0) {
        $was_orphan_killed = 1 if ($? & 127) == 9;
    }
    return $pid == 0;
}

sub ignores_interrupts {
    open my $file, '<', "/proc/$_[0]/status" or return;
    sysread $file, my $status, 4096 or return;
    return $status =~ /^SigIgn:\s*\S*[67ef]$/m; # the bits of SIGINT and SIGQUIT
}

# The sender is a child too, so the stop also waits for it.
sub signal_group {
    my ($signal, $group) = @_;
    my $sender = fork;
    return if $sender;
    if (defined $sender) {
        open STDERR, '>', '/dev/null';
        exec $^X, $0 =~ s/reaper\.pl$/stop-order.pl/r, $signal, -$group;
    }
    kill $signal, -$group;
    exit if defined $sender;
}

# Waits for the descendants. The stop signal has reached only the main process's group, so each other group gets one.
sub await_descendants {
    my %is_signalled = ($main_group => 1, getpgrp() => 1);
    my %is_asked;
    my $delay = 0.001;
    local $SIG{CHLD} = sub { }; # ends the select
    while (!$is_terminated && has_children()) {
        for my $child (children()) {
            my ($pid, $group) = @$child;
            signal_group('TERM', $group) if $group > 1 && !$is_signalled{$group}++;
            next if !$is_interrupted || $group != $main_group || !ignores_interrupts($pid);
            # The reader of a pipeline exits after its writer; see stop-order.pl.
            kill 'TERM', $pid if !-p "/proc/$pid/fd/0" && !$is_asked{$pid}++;
        }
        select undef, undef, undef, $delay;
        $delay *= 1.5 if $delay < 0.2;
    }
}

sub report_leftovers {
    my ($prefix) = @_;
    syswrite STDERR, $prefix . (has_children() ? scalar(children()) || 1 : 0) . "\n";
}

my $is_unannounced = !$is_stopping && !$is_terminated && has_children();
if ($is_unannounced) {
    report_leftovers('+'); # starts the supervisor's timeout
    $is_interrupted = $stop_signal =~ /^(INT|QUIT)$/;
    signal_group($stop_signal, $main_group);
}
await_descendants() if $is_stopping || $is_unannounced;
my $is_kill = has_children() || $was_orphan_killed;
$status = $KILLED_STATUS if $is_stopping && $is_kill;
# Perl resets handlers while it exits, so a late SIGTERM from the guard would replace the status with its own.
$SIG{TERM} = 'IGNORE';

report_leftovers('') if !$is_unannounced;
syswrite STDERR, "stopped\n" if !$is_kill;
my $delay = 0.001;
while (has_children()) {
    for my $child (children()) {
        my ($pid, $group) = @$child;
        # The signal to the group also reaches processes that fork faster than this loop finds them.
        kill 'KILL', -$group if $group > 1 && $group != getpgrp;
        kill 'KILL', $pid;
    }
    select undef, undef, undef, $delay;
    $delay *= 1.5 if $delay < 0.5;
}
exit $status;
