package org.carrel.domain.app;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The form of the API key that a process of published content gets (ADR 114).
public final class ContentKey {
    public static final String VARIABLE = "CONNECT_API_KEY";
    public static final String SERVER_VARIABLE = "CONNECT_SERVER";
    /// COMPAT(0.10.0): Starts like a token, so that earlier versions refuse the key instead of passing it to an app. No
    /// token contains a dot.
    public static final String PREFIX = "carrel_content.";

    private static final Pattern KEY = Pattern.compile(Pattern.quote(PREFIX) + "[0-9a-f]+");

    private ContentKey() {}

    /// Returns the key in the value of an `Authorization` header, whether or not the key is valid.
    public static Optional<String> in(String authorization) {
        int start = authorization.indexOf(PREFIX);
        return start < 0 ? Optional.empty() : Optional.of(authorization.substring(start));
    }

    public static String redact(String line) {
        return line.contains(PREFIX) ? KEY.matcher(line).replaceAll("***") : line;
    }

    /// Returns the variables that keep a process from sending its key to an HTTP proxy.
    public static Map<String, String> proxyExemption(Map<String, String> environment) {
        if (!environment.getOrDefault(VARIABLE, "").startsWith(PREFIX)
                || environment.keySet().stream().noneMatch(name -> name.matches("(?i)(http|all)_proxy")))
            return Map.of();
        String listed = environment.getOrDefault("no_proxy", environment.getOrDefault("NO_PROXY", ""));
        if (listed.equals("*")) return Map.of();
        String host = environment.getOrDefault(SERVER_VARIABLE, "").replaceAll("^http://\\[?|]?:[0-9]+$", "");
        String hosts = listed.isEmpty() ? host : listed + "," + host;
        return Map.of("no_proxy", hosts, "NO_PROXY", hosts);
    }
}
