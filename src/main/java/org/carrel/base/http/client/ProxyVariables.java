package org.carrel.base.http.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The environment variables that make other programs use an HTTP proxy.
public record ProxyVariables(Map<String, String> values) {
    private static final List<String> PROXIES = List.of("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY");
    private static final List<String> EXCEPTIONS = List.of("no_proxy", "NO_PROXY");
    private static final String LOOPBACK = "localhost,127.0.0.1,::1";

    public ProxyVariables {
        values = Map.copyOf(values);
    }

    public static ProxyVariables of(Map<String, String> environment) {
        Map<String, String> values = new HashMap<>(environment);
        values.keySet().removeIf(name -> !PROXIES.contains(name) && !EXCEPTIONS.contains(name));
        return new ProxyVariables(values);
    }

    public ProxyVariables withoutPasswords() {
        Map<String, String> open = new HashMap<>(values);
        open.values().removeIf(value -> value.contains("@"));
        return new ProxyVariables(open);
    }

    /// Adds loopback to the hosts that are reached directly. Without a proxy, the result is empty.
    public ProxyVariables exceptForLoopback() {
        if (PROXIES.stream().allMatch(name -> values.getOrDefault(name, "").isEmpty())) return of(Map.of());
        String listed = values.getOrDefault("no_proxy", values.getOrDefault("NO_PROXY", ""));
        // curl takes * for all hosts only if it is the whole list (CURLOPT_NOPROXY).
        String direct = listed.equals("*") ? listed : LOOPBACK + (listed.isEmpty() ? "" : "," + listed);
        Map<String, String> all = new HashMap<>(values);
        EXCEPTIONS.forEach(name -> all.put(name, direct));
        return new ProxyVariables(all);
    }
}
