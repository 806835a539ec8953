# Writes an index.html that lists what the script CARREL_ENTRY has left in CARREL_OUTPUT_DIR.
# The page has no sentences, because its readers' language is unknown.
use strict;
use warnings;
use POSIX 'strftime';

sub html { $_[0] =~ s/([&<>"])/'&#' . ord($1) . ';'/ger }

sub url { $_[0] =~ s{([^\w./~-])}{sprintf '%%%02X', ord $1}ager }

sub files {
    my ($prefix) = @_;
    opendir my $entries, "./$prefix" or die "Error: could not read the output directory $prefix: $!\n";
    return map { !-l "$prefix$_" && -d _ ? files("$prefix$_/") : "$prefix$_" } sort grep { !/^\./ } readdir $entries;
}

chdir $ENV{CARREL_OUTPUT_DIR} or die "Error: could not open the output directory: $!\n";
my $title = html($ENV{CARREL_ENTRY});
my $time = strftime '%Y-%m-%d %H:%M:%S UTC', gmtime;
my $items = join '', map { '<li><a href="./' . url($_) . '">' . html($_) . "</a></li>\n" } files('');
open my $page, '>', 'index.html' or die "Error: could not write index.html: $!\n";
print $page <<"END";
<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>$title</title>
</head>
<body style="font: 1rem/1.8 system-ui, sans-serif; margin: 2rem; overflow-wrap: anywhere">
<main>
<h1>$title</h1>
<p>$time</p>
<ul>
$items</ul>
</main>
</body>
</html>
END
close $page or die "Error: could not write index.html: $!\n";
