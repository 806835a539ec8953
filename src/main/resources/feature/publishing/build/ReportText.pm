# Finds links, code and metadata in the text of a report's files. All text is UTF-8 bytes.
# It needs only Debian's perl-base, which has no parser for HTML or JSON.
package ReportText;
use strict;
use warnings;
use re '/a';
use Exporter 'import';

our @EXPORT_OK = qw(html_links css_links shown_code source_code parse_json);

my %ENTITIES = (amp => '&', lt => '<', gt => '>', quot => '"', apos => "'");
my %ESCAPES = (b => "\b", f => "\f", n => "\n", r => "\r", t => "\t");
my $LINK_ATTRIBUTE = qr/^(?:(?:xlink:)?href|(?:data-)?src|poster|data|data-background(?:-image|-video|-iframe)?)$/;

sub character {
    utf8::encode(my $bytes = chr shift);
    return $bytes;
}

sub unescape_html {
    return shift =~ s{&(?:\#(\d{1,7})|\#[xX](\p{AHex}{1,6})|(amp|lt|gt|quot|apos));}
                     {$3 ? $ENTITIES{$3} : character($1 // hex $2)}ger;
}

sub unescape_json {
    return shift =~ s{\\(?:u(d[89ab]\p{AHex}{2})\\u(\p{AHex}{4})|u(\p{AHex}{4})|(.))}{
        $1 ? character(0x10000 + ((hex($1) & 0x3ff) << 10) + (hex($2) & 0x3ff))
            : defined $3 ? character(hex $3) : $ESCAPES{$4} // $4
    }gier;
}

sub css_links {
    my $css = shift =~ s{/\*.*?(?:\*/|\z)}{}gsr;
    return grep { defined } $css =~ /(?:\burl\(|\@import)\s*(?:"([^"]*)"|'([^']*)')|\burl\(\s*([^\s"'()]+)/gi;
}

sub attribute_links {
    my ($name, $value) = @_;
    return $value if $name =~ $LINK_ATTRIBUTE;
    return $value =~ /([^\s,]\S*?)(?:,?\z|,\s|\s[^,]*)/g if $name eq 'srcset';
    return $value =~ /^\d+\s*;\s*url='?([^']+)/i if $name eq 'content';
    return css_links($value) if $name eq 'style';
    return html_links($value) if $name eq 'srcdoc';
    return;
}

# Returns the links in an element whose content is not HTML.
sub content_links {
    my ($tag, $attributes, $content) = @_;
    return css_links($content) if $tag eq 'style';
    # An htmlwidget, such as a table, stores HTML in JSON strings.
    return html_links(unescape_json($content)) if $tag eq 'script' && $attributes->{'data-for'};
    return if $tag ne 'textarea' || ($attributes->{id} // '') ne 'source';
    # xaringan's slides are Markdown, which the browser renders.
    my $slides = unescape_html($content) =~ s/^```.*?^```|`[^`\n]+`|<!--.*?-->//gmsr;
    return $slides =~ /\]\(([^\s()]+)/g, css_links($slides), html_links($slides);
}

# A file name in a comment, in a script or in the page's text is not a link, and must not publish the file.
sub html_links {
    my ($html) = @_;
    my @links;
    while ($html =~ m{<(?:!--.*?(?:-->|\z)|([a-zA-Z][^\s/>]*))}gs) {
        my $tag = lc($1 // next);
        my %attributes;
        while ($html =~ m{\G[\s/]*([^\s/>=]+)(?:\s*=\s*(?|"([^"]*)"|'([^']*)'|([^\s>]*)))?}gc) {
            my ($name, $value) = (lc $1, $2 // '');
            $attributes{$name} //= unescape_html($value);
        }
        push @links, map { attribute_links($_, $attributes{$_}) } sort keys %attributes;
        push @links, content_links($tag, \%attributes, "$1")
            if $tag =~ /^(?:script|style|textarea)$/ && $html =~ m{\G>(.*?)(?:</$tag|\z)}gcsi;
    }
    return @links;
}

sub compact_lines { grep { length } map { s/\s+//gr } map { split /\n/ } @_ }

# Returns the lines of a page's code blocks, without white space.
sub shown_code {
    return compact_lines(map { unescape_html(s/<[^>]*>//gr) } shift =~ m{<pre\b[^>]*>(.*?)</pre>}gs);
}

# Returns the lines of code in a document or a script, without white space, chunk options and a script's prose.
sub source_code {
    my ($name, $text) = @_;
    my @chunks = $text;
    @chunks = $text =~ /^[ \t>]*```+ *\{[a-z][^\n]*\n(.*?)^[ \t>]*```/gims if $name =~ /md$/i;
    if ($name =~ /\.ipynb$/i) {
        my $cells = eval { parse_json($text)->{cells} } or return $text;
        @chunks = map { ref ? join '', @$_ : $_ } map { $_->{source} } grep { $_->{cell_type} eq 'code' } @$cells;
    }
    return grep { !/^#[|'+%]/ } compact_lines(@chunks);
}

# Returns strings, arrays and hashes. Numbers, booleans and null are undefined. Dies if the text is incomplete.
sub parse_json {
    local $_ = shift =~ s/\\(["\\])/sprintf '\\u%04x', ord $1/ger;
    return json_value();
}

sub json_value {
    /\G[\s,:]*(?:"([^"]*)"|([\[{])|[\w.+-]+)/gc or die "invalid JSON\n";
    my ($string, $bracket) = ($1, $2);
    return defined $string ? unescape_json($string) : undef if !$bracket;
    my @items;
    push @items, json_value() until /\G\s*[\]}]/gc;
    return $bracket eq '[' ? \@items : {@items};
}

1;
