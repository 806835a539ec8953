# Fills $TMPDIR/result with a report's page, the files that it refers to, and the files that it declares (ADR 112).
# Its argument is the KIND of render.sh. It runs in the directory of the sources, and reads these lines:
#   1. the renderer's output directory, all of which is declared; or an empty line if the page is among the sources
#   2. the first page
#   3. further declared files and directories, relative to the page
use strict;
use warnings;
use Cwd 'realpath';
use File::Basename qw(basename dirname);
use File::Path 'make_path';
use List::Util qw(all any first);
use lib dirname(__FILE__);
use ReportText qw(html_links css_links shown_code source_code parse_json);

my $MAX_WARNINGS = 100;
my $MAX_TEXT_BYTES = 256 << 20;
my $HIDDEN = qr{(?:^|/)\.};
my $PAGE = qr/\.(?:x?html?|svg)\z/i;
my $SOURCE = qr/\.(?:[rq]md|ipynb|r|py)\z/i;
my $INCLUDE = qr/child\s*[=:(]|read_chunk|\{\{< *(?:include|embed)|(?:```\{.*?|#\| *)\b(?:file|code)\b/;

my ($kind) = @ARGV;
chomp(my ($output, $first_page, @declared) = <STDIN>);
my $result = "$ENV{TMPDIR}/result";
my $entry = resolve('', $ENV{CARREL_ENTRY});
# A name is looked up in the output first, and then among the sources.
my @roots = map { realpath($_) } grep { -d } $output, '.';
# %kept maps each name in the result to a real path.
my (%kept, @unread, %warned);
my $metadata = first { !-l && -f _ } map { "$_/.output_metadata.json" } $roots[0], dirname($entry), '.';
my ($shared, $personal) = files_in_metadata();

$first_page = resolve('', $first_page);
keep($first_page, 'the first page');
# Quarto copies all attachments to its output directory.
keep_declared('', { map { resolve('', $_) => 1 } @$personal }) if length $output;
keep_declared(resolve($first_page, $_), {}) for @declared, @$shared;
follow_links(shift @unread) while @unread;
withhold_hidden_code();
$kept{$first_page} or die "Error: rendering did not produce a page; a site needs an index page\n";
write_result();
printf "Warning: %d more warnings are not shown.\n", keys(%warned) - $MAX_WARNINGS if keys %warned > $MAX_WARNINGS;

sub warning {
    my $text = shift =~ tr/\0-\x1f\x7f/?/r;
    print "Warning: $text.\n" if !$warned{$text}++ && keys %warned <= $MAX_WARNINGS;
    return;
}

sub text_of {
    my ($path) = @_;
    open my $file, '<:raw', $path or die "Error: could not read $path: $!\n";
    my $size = -s $file || 0;
    warning('only the first 256 MiB of ' . basename($path) . ' were searched for links') if $size > $MAX_TEXT_BYTES;
    read $file, my $text, $size > $MAX_TEXT_BYTES ? $MAX_TEXT_BYTES : $size;
    return $text;
}

# Returns the name of a path in the report. It starts with ../ or / if the path is outside the report.
sub resolve {
    my ($page, $path) = @_;
    return name_of($path) // $path if $path =~ m{^/};
    my @parts;
    for (grep { length && $_ ne '.' } split m{/}, ($page =~ s{[^/]*\z}{}r) . $path) {
        if ($_ eq '..' && @parts && $parts[-1] ne '..') { pop @parts } else { push @parts, $_ }
    }
    return join '/', @parts;
}

sub name_of {
    my ($path) = @_;
    my $root = first { index($path, "$_/") == 0 } @roots;
    return defined $root ? resolve('', './' . substr $path, length $root) : undef;
}

sub path_of {
    my ($name) = @_;
    return $name =~ m{^/|^\.\.(?:/|\z)|[\0-\x1f]} ? undef : first { -e } map { "$_/$name" } @roots;
}

# A report can also write a file of its own with one of these names.
sub is_settings {
    my ($name) = @_;
    return $name =~ /^(?:manifest\.json|carrel\.yaml)\z/ && -f $name && text_of($name) eq text_of(path_of($name));
}

# Every file of the report passes these checks. A symbolic link is judged by its target too.
sub keep {
    my ($name, $context) = @_;
    return if $kept{$name};
    my $path = path_of($name) // return warning("$context: $name does not exist in the report's directory");
    my $real = realpath($path);
    # A session's working copy links to the app's large and shared files, instead of copying them.
    $real = $path if $ENV{CARREL_WORKING_COPY} && !defined name_of($real);
    my $target = name_of($real) // return warning("$context: $name is outside the report's directory");
    return warning("$context: $name is a hidden file") if any { /$HIDDEN/ } $name, $target;
    return warning("$context: $name contains the app's settings") if is_settings($target);
    return warning("$context: $name is not a regular file") if !-f $real;
    $kept{$name} = $real;
    push @unread, $name;
}

sub keep_declared {
    my ($name, $excluded) = @_;
    my $path = path_of($name);
    # A site generator copies the manifest along with the other files.
    return if is_settings($name) || $excluded->{$name};
    return keep($name, 'could not keep a declared file') if !defined $path || -l $path || !-d _;
    opendir my $directory, $path or die "Error: could not read the directory $name: $!\n";
    keep_declared(resolve('', "./$name/$_"), $excluded) for sort grep { !/^\./ } readdir $directory;
}

# R writes a list of one name as a string. An empty name would declare the whole directory.
sub names_in { grep { length && !ref } map { ref eq 'ARRAY' ? @$_ : $_ } @_ }

# Returns the files for all readers, and the attachments of emails that name their own recipients.
sub files_in_metadata {
    my $fields = $metadata ? eval { parse_json(text_of($metadata)) } : {};
    ref $fields eq 'HASH' or die "Error: .output_metadata.json is not a valid JSON object\n";
    my @shared = names_in(@$fields{qw(rsc_output_files rsc_email_attachments)});
    my @personal;
    for my $email (ref $fields->{emails} eq 'ARRAY' ? grep { ref eq 'HASH' } @{ $fields->{emails} } : ()) {
        push @{ names_in($email->{recipients}) ? \@personal : \@shared }, names_in($email->{attachments});
    }
    return \@shared, \@personal;
}

sub follow_links {
    my ($page) = @_;
    my $links = $page =~ $PAGE ? \&html_links : $page =~ /\.css\z/i ? \&css_links : return;
    for my $link ($links->(text_of($kept{$page}))) {
        next if $link =~ m{^\s*(?:[a-z][a-z0-9+.-]*:|[/\\?#]|\z)}ia;
        my $path = $link =~ s/^\s+|\s+\z|[?#].*//gsar =~ tr{\\}{/}r =~ s/%(\p{AHex}{2})/chr hex $1/ger;
        my $name = resolve($page, "./$path");
        next if $name eq '';
        # A link to a directory never publishes the files in it.
        $name = (first { path_of($_) } "$name/index.html", "$name/index.htm") // $name;
        keep($name, "broken link in $page");
    }
}

# Returns the names of the rendered files, and of the candidates whose code they include.
sub sources_among {
    my @candidates = @_;
    opendir my $top, '.' or die "Error: could not read the report's directory: $!\n";
    # The chapters of a book are not named like their pages.
    my @chapters = -e '_bookdown.yml' || text_of($entry) =~ /^site:/m ? grep { /\.rmd\z/i } readdir $top : ();
    my @stems = map { /(.*)\.(?:html|pdf|docx)\z/s } keys %kept;
    my @like_pages = map { ("$_.Rmd", "$_.rmd", "$_.qmd", "$_.ipynb", "$_.R", "$_.py") } @stems;
    my @rendered = grep { -f } $entry, @chapters, @like_pages;
    my $includes = join "\n", map { text_of($_) =~ /$INCLUDE(.*)/g } @rendered;
    return @rendered, grep { -f && index($includes, basename($_)) >= 0 } @candidates;
}

# Code can be hidden by options, formats, project files and other code, so only the pages show reliably whether it is.
sub withhold_hidden_code {
    my @names = grep { $kept{$_} =~ $SOURCE } sort keys %kept or return;
    my %is_source = map { $_ => 1 } sources_among(map { name_of($kept{$_}) } @names);
    my %is_shown = map { $_ => 1 } map { shown_code(text_of($kept{$_})) } grep { /$PAGE/ } keys %kept;
    for my $name (grep { $is_source{ name_of($kept{$_}) } } @names) {
        next if all { $is_shown{$_} } source_code($kept{$name}, text_of($kept{$name}));
        delete $kept{$name};
        warning("$name is not published, because it contains code that the report hides. Links to it are broken");
    }
}

sub write_result {
    # A Quarto project keeps its layout. Other pages move to the top, unless they refer to files above their directory.
    my $prefix = $kind eq 'quarto' ? '' : $first_page =~ s{[^/]*\z}{}r;
    $prefix = '' if any { index($_, $prefix) != 0 } keys %kept;
    store($kept{$_}, substr $_, length $prefix) for keys %kept;
    store($metadata, '.metadata.json') if $metadata;
    open my $file, '>', "$result/.entry" or die "Error: could not write the output: $!\n";
    print $file substr($first_page, length $prefix), "\n";
    close $file or die "Error: could not write the output: $!\n";
}

# A hard link does not count twice toward the job's disk limit.
sub store {
    my ($path, $name) = @_;
    make_path(dirname("$result/$name"));
    return if link realpath($path), "$result/$name";
    system('cp', '--', $path, "$result/$name") == 0 or die "Error: could not copy $name\n";
}
