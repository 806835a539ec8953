# Limits the group of each file to the rights that all other users have. The first argument is a gid to leave alone.
# A member can replace a file at any time, so the check and the change use one descriptor. Source: open(2), O_PATH.
use strict;
use warnings;
use Fcntl qw(O_NOFOLLOW S_IMODE S_IRWXG S_IRWXO S_ISLNK);

my $O_PATH     = 0x200000;
my $folder_gid = shift;
for my $name (@ARGV) {
    sysopen(my $file, $name, $O_PATH | O_NOFOLLOW) or die "could not open $name: $!\n";
    my ($mode, $gid) = (stat $file)[2, 5];
    next if S_ISLNK($mode) || $gid == $folder_gid;
    my $excess = S_IRWXG & ~(($mode & S_IRWXO) << 3);
    chmod(S_IMODE($mode) & ~$excess, '/proc/self/fd/' . fileno $file) or die "could not change $name: $!\n";
}
