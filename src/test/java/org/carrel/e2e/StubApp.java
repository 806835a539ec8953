package org.carrel.e2e;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;

/// A minimal app that starts instantly, consisting of a one-line Perl web server. Tests that use it must declare
/// `@Needs(PERL)`.
final class StubApp {
    private static final String SERVER = "use sigtrap qw(handler IGNORE PIPE);"
            + "socket(S,AF_UNIX,SOCK_STREAM,0);bind(S,sockaddr_un($ARGV[0]));listen(S,64);"
            + "while(accept(C,S)){sysread(C,$b,4096);syswrite(C,qq(HTTP/1.1 200 OK\\r\\nContent-Length: 2\\r\\n"
            + "Connection: close\\r\\n\\r\\nok));close C}";

    private StubApp() {}

    /// Returns the app's settings.
    /// @param more additional settings, each followed by a comma
    static String settings(String more) {
        return settingsOf(SERVER, more);
    }

    /// Returns the settings of an app that opens its socket half a second after its process has started.
    static String slowSettings() {
        return settingsOf("select(undef,undef,undef,0.5);" + SERVER, "");
    }

    private static String settingsOf(String program, String more) {
        try {
            String command =
                    new ObjectMapper().writeValueAsString(List.of("perl", "-MSocket", "-e", program, "{socket}"));
            return "{kind: web, cpu: 0.01, memory: 16M, " + more + "command: " + command + "}\n";
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
