# Moves the editors' own state out of files that were recovered from another copy of a home (docs/adr/0150). Unsaved
# documents and saved R workspaces get visible names. The rest goes to HOME/.recovered-editor-state/NAME, because it
# may include something that the user wrote. Nothing is deleted. An error leaves the remaining state in place.
#   editor-state.pl RECOVERED HOME NAME
use strict;
use warnings;
use Fcntl qw(O_CREAT O_EXCL O_WRONLY);

my $HIDDEN   = '.recovered-editor-state';
my $ANYWHERE = qr{(?:.*/)?}s;
my $RSTUDIO  = qr{\.local/share/rstudio[^/]*|$ANYWHERE\.Rproj\.user};
my $VSCODE   = qr{\.local/share/code-server};
# The paths, relative to the home, that programs write by themselves.
my $STATE = join q{|}, (
    qr{\Q$HIDDEN\E/},
    qr{\.safe-starts/},
    qr{$RSTUDIO/},
    qr{\.config/rstudio/(?:[^/]*-prefs\.json\z|dictionaries/languages-system/)},
    qr{$VSCODE/(?!User/(?:settings\.json|keybindings\.json|tasks\.json|snippets/))},
    qr{\.config/code-server/config\.yaml\z},
    qr{\.jupyter/(?:lab/workspaces/|migrated\z|collaboration_sessions\.json\z)},
    qr{\.local/share/jupyter/(?:runtime/|nbsignatures\.db|file_id_manager\.db|notebook_secret\z)},
    qr{\.ipython/profile_[^/]*/(?:history\.sqlite|db/|startup/README\z)},
    qr{$ANYWHERE(?:\.ipynb_checkpoints/|\.virtual_documents/|__pycache__/|\.jupyter_ystore\.db|\.Rhistory\z)},
    qr{\.(?:bash_history|sh_history|python_history|lesshst|viminfo)\z},
);
my $WORKSPACE = qr{(?:suspended-session(?:-data)?|ctx/[^/]+)/environment|replaced-workspaces/[^/]+};
my %EXTENSIONS = (r_source => '.R', r_markdown => '.Rmd', quarto_markdown => '.qmd', python => '.py', sql => '.sql');
# A workspace without objects has only a header, which is smaller than this even when it is compressed.
my $MIN_WORKSPACE_BYTES = 60;
my $MAX_NAME_BYTES      = 200;

my ($recovered, $home, $folder_name) = @ARGV;
chdir $recovered or die "could not open $recovered: $!\n";
my @earlier_folders = map { "$home/$_" } grep { /^from / } names_in($home);

my @paths = names_in(q{.});
my (@directories, @state);
while (defined(my $path = shift @paths)) {
    lstat $path or next;
    if (-d _) {
        unshift @directories, $path;
        push @paths, map { "$path/$_" } names_in($path);
    } elsif ($path =~ /^(?:$STATE)/) {
        push @state, $path;
    }
}
# A document's properties must still exist when its text is read, so no state is hidden before this loop ends.
for my $file (grep { !-l $_ && -s $_ } @state) {
    if    ($file =~ m{^$RSTUDIO/(?:.*/)?sources/.*-contents\z}) { keep_rstudio_document($file) }
    elsif ($file =~ m{^$RSTUDIO/(?:.*/)?$WORKSPACE\z})          { keep_workspace($file) }
    elsif ($file =~ m{^$VSCODE/User/Backups/[^/]+/[^/]+/})      { keep_vscode_document($file) }
}
hide(grep { lstat } @state);
rmdir for @directories;

sub hide {
    my @files = @_;
    return if !@files;
    mkdir "$home/$HIDDEN", oct 700;
    # A new directory ensures that no earlier file is replaced.
    my ($into, $number) = ("$home/$HIDDEN/$folder_name", 1);
    until (mkdir $into) {
        die "could not create $into: $!\n" if !$!{EEXIST};
        $into = sprintf '%s/%s/%s (%d)', $home, $HIDDEN, $folder_name, ++$number;
    }
    for my $file (@files) {
        my $parent = $into;
        for my $part ($file =~ m{([^/]+)/}g) {
            $parent .= "/$part";
            mkdir $parent;
        }
        rename $file, "$into/$file" or die "could not move $file: $!\n";
    }
    return;
}

# RStudio stores a document's text in ID-contents, and its properties in ID. Closing the document deletes only the
# properties (SessionSourceDatabase.cpp). A later session may have moved both files to a sibling directory.
sub keep_rstudio_document {
    my ($file) = @_;
    my $id         = $file =~ s/-contents\z//r;
    my $properties = text_of($id) // text_of("$home/$id") // return;
    return if $properties =~ /"dirty":\s*false/;
    my %property = $properties =~ /"(path|tempName|type)":\s*"([^"]*)"/g;
    my $ending   = $EXTENSIONS{ $property{type} // q{} } // q{};
    my $path     = $property{path} // (($property{tempName} // 'Untitled') . $ending);
    my ($sources, $name) = "$home/$file" =~ m{^(.*/sources)/(?:.*/)?([^/]+)\z}s;
    my @moved = map { "$sources/$_/$name" } names_in($sources), 'per/t', 'per/u';
    return keep($file, 'unsaved', $path, $path =~ s{^~/}{$home/}r, @moved);
}

sub keep_workspace {
    my ($file) = @_;
    return if (-s $file) < $MIN_WORKSPACE_BYTES;
    return keep($file, 'saved', 'R workspace.RData', "$home/$file");
}

# The first line of a backup has the document's URI, a space and metadata (workingCopyBackupService.ts).
sub keep_vscode_document {
    my ($file) = @_;
    return if is_same($file, "$home/$file");
    my $backup = text_of($file) // q{};
    my ($path, $text) = $backup =~ m{^[\w-]+:(?://[^/\s]*)?(\S+)[^\n]*\n(.+)}s or return;
    $path =~ s/%([[:xdigit:]]{2})/chr hex $1/ge;
    my $copy = "$file.text";
    sysopen(my $out, $copy, O_WRONLY | O_CREAT | O_EXCL) or die "could not create $copy: $!\n";
    print {$out} $text or die "could not write $copy: $!\n";
    close $out or die "could not write $copy: $!\n";
    keep($copy, 'unsaved', $path, $path);
    unlink $copy;
    return;
}

# Moves the file to a name such as "unsaved analysis.R", unless the user already has its content in a known place.
sub keep {
    my ($file, $label, $path, @known) = @_;
    my $name = $path =~ s{.*/}{}sr =~ s/[\x00-\x1f\\]/_/gr;
    $name = 'Untitled' if length($name) > $MAX_NAME_BYTES;
    # Carrel may recover both a former home and its replica.
    for my $folder (q{.}, @earlier_folders) {
        push @known, map { "$folder/$_" } grep { /^$label (?:\d+ )?\Q$name\E\z/ } names_in($folder);
    }
    return if grep { is_same($file, $_) } @known;
    my ($target, $number) = ("$label $name", 1);
    $target = join q{ }, $label, ++$number, $name while lstat $target;
    rename $file, $target or die "could not move $file: $!\n";
    return;
}

sub is_same {
    my ($file, $other) = @_;
    return -f $other && system('cmp', '-s', '--', $file, $other) == 0;
}

sub text_of {
    my ($file) = @_;
    return if !-f $file;
    open(my $in, '<:raw', $file) or die "could not read $file: $!\n";
    local $/ = undef;
    my $text = <$in>;
    close $in;
    return $text;
}

sub names_in {
    my ($directory) = @_;
    opendir(my $entries, $directory) or return;
    my @names = sort grep { !/^\.\.?\z/ } readdir $entries;
    return @names;
}
