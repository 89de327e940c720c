# Sends a stop signal so that no process of an application ends another one early. Two kinds of process would do that
# if all got the signal at the same time:
#   - su and runuser kill their child 2 s after a signal, so their descendants get the signal instead.
#   - A program dies of SIGPIPE when the reader of its output has gone, so a reader waits until its writers have exited.
#     It then gets the signal only if it has a handler, because it would otherwise lose the input that it has read. A
#     pipe that never carries anything, as in "tail -f /dev/null | server", does not count.
#
#   stop-order.pl SIGNAL[,HUP] TARGET...   exits when all signals are sent. Status 1: no process has got one
#   stop-order.pl 0 SU               sends no signal, but keeps this su from killing its child
# SIGNAL is a name or a number. A TARGET is a pid, or a process group with a minus sign. CAROUSEL_SAM_CGROUP can name the
# directory of a cgroup whose processes are all targets. Like the subreaper, this script uses no module.
require($0 =~ s/stop-order\.pl$/sessions.pl/r);

my %SIGNAL_NUMBERS =
    (HUP => 1, INT => 2, QUIT => 3, ABRT => 6, USR1 => 10, USR2 => 12, ALRM => 14, TERM => 15, WINCH => 28, PWR => 30);
my $POLL_SECONDS = 0.05;
my $O_NONBLOCK = 04000;

my ($signal, @targets) = @ARGV;
my $adds_hangup = $signal =~ s/,HUP$//;
$signal = $SIGNAL_NUMBERS{$signal} // $signal;
$signal = ($1 eq 'MIN' ? 34 : 64) + $2 if $signal =~ /^RT(MIN|MAX)([+-]\d+)?$/;

sub send_signal {
    my $count = kill $signal, @_;
    kill 'HUP', @_ if $adds_hangup;
    return $count;
}

sub open_file {
    return readlink("/proc/$_[0]/fd/$_[1]") // '';
}

sub numbered_entries {
    opendir my $directory, "/proc/$_[0]" or return;
    return grep { /^\d+$/ } readdir $directory;
}

sub is_in_signal_set {
    my ($pid, $set) = @_;
    return read_proc("$pid/status") =~ /^$set:\s*(\w{16})$/m && hex($1) >> ($signal - 1) & 1;
}

# A process that reads its signals with signalfd or sigwait blocks them. A blocked signal alone is no handler: a shell
# also blocks it while it starts a command, and would die of it afterwards.
sub has_handler {
    my ($pid) = @_;
    return 1 if is_in_signal_set($pid, 'SigCgt');
    return if !is_in_signal_set($pid, 'SigBlk');
    return grep({ open_file($pid, $_) eq 'anon_inode:[signalfd]' } numbered_entries("$pid/fd"))
        || grep({ read_proc("$pid/task/$_/wchan") =~ /sigtimedwait/ } numbered_entries("$pid/task"));
}

sub dies_without_output {
    my ($pid) = @_;
    return !grep({ is_in_signal_set($pid, $_) } qw(SigCgt SigIgn SigBlk)) && read_proc("$pid/io") =~ /^wchar: 0$/m;
}

sub writes_to {
    my ($pid, $file) = @_;
    return grep { open_file($pid, $_) eq $file } 1, 2;
}

# su passes a signal on, and then sleeps for its 2 s. This loop reads few files, so that it is in time on a busy host.
if ($signal eq '0') {
    my ($su) = @targets;
    while (%{ read_processes(split ' ', read_proc("$su/task/$su/children")) }) {
        kill 'STOP', $su if read_proc("$su/wchan") =~ /nanosleep/;
        select undef, undef, undef, $POLL_SECONDS;
    }
    kill 'CONT', $su;
    exit 0;
}

# Only su needs the host's other processes. Reading them all would make the stop of many applications quadratic.
my %is_target = map { $_ => 1 } @targets;
my $processes = read_processes(grep { $is_target{$_} || $is_target{ -getpgrp($_) } } all_pids());
$processes = read_processes(all_pids()) if grep { is_named_su($_) } values %$processes;
my @addressed = grep { $is_target{$_} || $is_target{ -$processes->{$_}{group} } } keys %$processes;
my @su = grep { is_su($processes->{$_}) } @addressed;
my %is_recipient = map { $_ => 1 } grep { !is_su($processes->{$_}) } @addressed, with_descendants($processes, @su);

# For each reader of a pipe, the descriptor, the pipe, and the other recipients that write to it.
my (%writers_of_file, %descriptor, %pipe, %writers);
for my $pid (keys %is_recipient) {
    push @{ $writers_of_file{ open_file($pid, $_) } }, $pid for 1, 2;
}
for my $pid (keys %is_recipient) {
    # A reader can open a named pipe itself. An unnamed one on such a descriptor has the output of the reader's child.
    for my $descriptor (0, grep { open_file($pid, $_) =~ m{^/} } 3 .. 9) {
        my $file = open_file($pid, $descriptor);
        next if !$writers_of_file{$file} || writes_to($pid, $file) || !-p "/proc/$pid/fd/$descriptor";
        ($descriptor{$pid}, $pipe{$pid}, $writers{$pid}) = ($descriptor, $file, $writers_of_file{$file});
    }
}

# Processes that only feed each other would wait for ever.
sub has_source {
    my ($pid, $seen) = @_;
    return !$writers{$pid} || grep { !$seen->{$_}++ && has_source($_, $seen) } @{ $writers{$pid} };
}

sub may_have_input {
    my ($pid) = @_;
    return grep { $writers{$_} || !dies_without_output($_) } @{ $writers{$pid} };
}
my %is_waiting = map { $_ => 1 } grep { has_source($_, { $_ => 1 }) && may_have_input($_) } keys %writers;

# A server that forks for each client has new children by now. Without any target, the cgroup may have a new instance.
sub newcomers {
    return if !$ENV{CAROUSEL_SAM_CGROUP};
    open my $file, '<', "$ENV{CAROUSEL_SAM_CGROUP}/cgroup.procs" or return;
    chomp(my @members = <$file>);
    return if !grep { $is_target{$_} } @members;
    return grep { $_ && !$is_target{$_} && !$is_recipient{$_} } @members;
}

# A signal to a group also reaches a process that was just being started.
exit(send_signal(@targets, newcomers()) ? 0 : 1) if !@su && !%is_waiting;

# After "exec > >(tee)", a plain "wait" in bash also waits for the reader, which in turn waits for bash.
sub awaits_only_readers {
    my ($pid) = @_;
    my $children = $processes->{$pid} ? $processes->{$pid}{children} : [];
    return @$children && !grep({ !$is_waiting{$_} } @$children) && read_proc("$pid/wchan") eq 'do_wait';
}

# The pipe is examined first, because a reader that has just emptied it is still running.
sub has_unfinished_input {
    my ($pid) = @_;
    return if open_file($pid, $descriptor{$pid}) ne $pipe{$pid};
    sysopen my $input, "/proc/$pid/fd/$descriptor{$pid}", $O_NONBLOCK or return;
    vec(my $readable = '', fileno $input, 1) = 1;
    return select($readable, undef, undef, 0) > 0
        || read_proc("$pid/status") =~ /^State:\s*[RD]/m
        || read_proc("$pid/wchan") =~ /pipe_write/;
}

sub release_readers {
    for my $pid (keys %is_waiting) {
        my @writers = grep { writes_to($_, $pipe{$pid}) } @{ $writers{$pid} };
        next if grep { !awaits_only_readers($_) } @writers;
        next if @writers && has_unfinished_input($pid);
        delete $is_waiting{$pid};
        # The id may belong to another process by now.
        next if open_file($pid, $descriptor{$pid}) ne $pipe{$pid};
        send_signal($pid) if @writers || has_handler($pid);
    }
}

# A shell that saw its child die before its own signal would continue with its next command, which would get no signal.
sub parents_first {
    my %family_size = map { $_ => scalar(my @family = with_descendants($processes, $_)) } @_;
    return sort { $family_size{$b} <=> $family_size{$a} } @_;
}

# A unit's own ExecStop may have signalled su already, which therefore must not run until its children have exited.
kill 'STOP', @su;
send_signal(parents_first(grep { !$is_waiting{$_} } keys %is_recipient), newcomers());
while (%is_waiting || @su) {
    select undef, undef, undef, $POLL_SECONDS;
    $processes = read_processes(all_pids());
    release_readers();
    kill 'CONT', grep { $processes->{$_} && !is_su($processes->{$_}) } @su;
    @su = grep { $processes->{$_} && is_su($processes->{$_}) } @su;
    kill 'STOP', @su; # systemd's SIGCONT can come after the first STOP.
}
exit 0;
