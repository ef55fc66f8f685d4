# Succeeds if Tor answers at its control socket. In Perl, because every Debian image has it.
# It does not ask for a circuit: a cluster must start while the Tor network is out of reach.
use strict;
use warnings;
use IO::Socket::UNIX;

my $tor = IO::Socket::UNIX->new(Peer => "/sockets/control") or die "Tor's control socket does not answer: $!\n";
print $tor "PROTOCOLINFO 1\r\nQUIT\r\n";
grep { /^250 OK/ } <$tor> or die "Tor has not answered PROTOCOLINFO\n";
