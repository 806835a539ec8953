package org.carrel.launch.root.network;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.base.Digests;

/// Writes one node's nftables table, which refuses local connections between two different session uids.
///
/// A rule sees only the uid of a packet's sender. Each sender therefore writes its uid into the connection's conntrack
/// labels. Each bit of the uid has one label for 0 and one for 1, so both labels are set only if the uids differ. All
/// nodes on a machine must use the same labels, in every version. See nft(8) and docs/adr/0085.
record PortRules(String table) {
    private static final String PREFIX = "carrel";
    /// The paths that can be part of an nftables name, which has at most 255 characters.
    private static final Pattern PLAIN_PATH = Pattern.compile("/[A-Za-z0-9_./-]{1,240}");

    /// Shows that a session has replied. Without it, two uids are just two clients of a server such as DNS, which used
    /// the same source port one after the other.
    private static final int REPLY_LABEL = 63;

    private static final int FIRST_UID_LABEL = 64;

    private static final String TABLE = """
            table inet %s {
                set uids { type uid; elements = { %s }; }
                set listeners { type inet_service; size 65536; flags dynamic, timeout; timeout 2m; }
                chain refuse {
                    meta l4proto tcp reject with tcp reset
                    reject
                }
                chain compare {
                    ct state invalid tcp flags & syn == syn drop
                    tcp flags & (syn | ack) == syn | ack update @listeners { tcp sport }
                    ct direction reply ct label set %s
            %s    }
                # A listener with a full queue replies with SYN cookies, which have no uid. Sessions must try again.
                chain cookies {
                    meta skuid >= 0 accept
                    ct label %s drop
                    ct label %s drop
                }
                chain output {
                    type filter hook output priority 0;
                    oif != "lo" accept
                    meta skuid @uids goto compare
                    tcp flags & (syn | ack) == syn | ack tcp sport @listeners goto cookies
                }
            }
            """;

    /// Names the table after the directory, so that other nodes can tell when the table is abandoned.
    static PortRules of(Path sessions) {
        String path = sessions.normalize().toString();
        return new PortRules(PREFIX + (PLAIN_PATH.matcher(path).matches() ? path : "-" + digest(path)));
    }

    /// Returns the directory in the table's name, or empty if the table has another kind of name.
    Optional<Path> sessions() {
        return Optional.of(table)
                .filter(name -> name.startsWith(PREFIX))
                .map(name -> name.substring(PREFIX.length()))
                .filter(PLAIN_PATH.asMatchPredicate())
                .map(Path::of);
    }

    String fileName() {
        return "ports-" + digest(table) + ".nft";
    }

    /// Returns a script that deletes the table if it exists.
    String removal() {
        return "table inet %1$s\ndelete table inet %1$s\n".formatted(table);
    }

    /// Returns a script that replaces the table atomically. Its last rule has a digest of all others as its comment.
    /// @param uids at least one uid
    String script(Set<Integer> uids) {
        String rules = TABLE.formatted(
                table,
                uids.stream().sorted().map(Integer::toUnsignedString).collect(Collectors.joining(", ")),
                REPLY_LABEL,
                IntStream.range(0, Integer.SIZE).mapToObj(PortRules::compareBit).collect(Collectors.joining()),
                FIRST_UID_LABEL,
                FIRST_UID_LABEL + 1);
        return removal() + rules + "add rule inet %s output accept comment \"%s\"\n".formatted(table, digest(rules));
    }

    /// Returns whether this listing of the chain `output` is the result of the script.
    static boolean matches(String listing, String script) {
        return listing.contains(script.substring(script.lastIndexOf(' ') + 1));
    }

    private static String compareBit(int bit) {
        int zero = FIRST_UID_LABEL + 2 * bit;
        return """
                        meta skuid & %1$s == 0 ct label set %2$s
                        meta skuid & %1$s != 0 ct label set %3$s
                        ct label %2$s ct label %3$s ct label %4$s goto refuse
                """.formatted(1L << bit, zero, zero + 1, REPLY_LABEL);
    }

    private static String digest(String text) {
        return HexFormat.of().formatHex(Digests.sha256(text), 0, 8);
    }
}
