package org.carrel.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.carrel.web.api.ApiException;
import org.carrel.web.api.ApiWords;

/// What a person is told when a command ends by an exception: what is wrong, and the next step.
public final class ErrorSentences {
    private static final Pattern SCOPE = Pattern.compile("this needs the scope \"([a-z]+)\"");
    private static final Pattern RESOURCE = Pattern.compile(ApiWords.ROOT + "/([a-z-]+)(/[a-z0-9_.@-]+)?");
    private static final Map<String, String> COMMANDS = commands();

    private ErrorSentences() {}

    /// @param server how it was addressed
    /// @param token  where the token stands that was sent; empty when there was none
    /// @param get    the command that gets a token of this server
    public record Asked(String server, Optional<String> token, String get) {}

    static String of(Exception thrown, Asked asked) {
        return switch (thrown) {
            case ApiException answer when answer.status() == 401 -> unproved(asked);
            case ApiException answer
            when answer.status() / 100 == 3 ->
                asked.server() + ": " + said(answer) + ". Specify the new address with --url or CARREL_URL.";
            case ApiException answer -> said(answer) + right(answer, asked);
            case ConnectException none -> unreachable(asked);
            case NoRouteToHostException none -> unreachable(asked);
            case UnknownHostException none -> "Could not resolve the host name in " + asked.server();
            case SocketTimeoutException none -> "The request to Carrel at " + asked.server() + " timed out.";
            case SocketException broken -> unreachable(asked) + " (" + broken.getMessage() + ")";
            case SSLException refused -> encryption(refused, asked);
            case NoSuchFileException absent -> "File not found: " + Formatting.clean(String.valueOf(absent.getFile()));
            case AccessDeniedException closed ->
                "Permission denied: " + Formatting.clean(String.valueOf(closed.getFile()));
            case FileSystemException file
            when file.getReason() != null -> Formatting.clean(file.getFile() + ": " + file.getReason());
            case CharacterCodingException other -> "The input is not valid UTF-8 text.";
            case IOException broken when broken.getMessage() != null -> broken.getMessage();
            default -> thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
        };
    }

    /// The server's own sentence, which names resources where people know commands.
    public static String said(ApiException answer) {
        Matcher named = RESOURCE.matcher(Formatting.clean(String.valueOf(answer.getMessage())));
        return named.replaceAll(resource -> {
            String command = COMMANDS.get(resource.group(1));
            if (command == null) return Matcher.quoteReplacement(resource.group());
            boolean ofOne = resource.group(1).equals("quotas") && resource.group(2) != null;
            return Matcher.quoteReplacement(
                    "\"" + command + (ofOne ? " " + resource.group(2).substring(1) : "") + "\"");
        });
    }

    private static String unproved(Asked asked) {
        return asked.token()
                        .map(where -> "The token in " + where + " is not valid for " + asked.server()
                                + ". The token has expired, was revoked, or belongs to"
                                + " another server.\nTo get a new token, run: ")
                        .orElse(asked.server() + " requires authentication.\nTo get a token, run: ")
                + asked.get();
    }

    private static String right(ApiException answer, Asked asked) {
        if (answer.status() != 403) return "";
        String said = String.valueOf(answer.getMessage());
        Matcher scope = SCOPE.matcher(said);
        if (!scope.find() && !said.contains("only administrators")) return "";
        return "\n" + withRight(scope.hasMatch() ? scope.group(1) : "admin", asked.get());
    }

    /// The next step of who may more than the token at hand.
    static String withRight(String scope, String get) {
        return "If your account has permission for this action, get a token that has the required scope: "
                + get.replaceAll(" --scope .*", "") + " --scope " + (scope.equals("use") ? scope : "use," + scope);
    }

    private static String unreachable(Asked asked) {
        return "Could not connect to Carrel at " + asked.server()
                + ". Check that Carrel is running, or specify another address with --url or CARREL_URL";
    }

    private static String encryption(SSLException refused, Asked asked) {
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            String what = String.valueOf(cause.getMessage());
            if (what.contains("PKIX path building"))
                return "The certificate of " + asked.server()
                        + " is not signed by a trusted certificate authority.\nIf you trust the issuer, specify its"
                        + " certificate with --ca FILE or CARREL_CA, or save it as ~/.config/carrel/ca.pem";
            if (cause instanceof CertificateException && what.startsWith("No "))
                return "The certificate of " + asked.server() + " does not match the host name: " + what;
            if (what.contains("Unsupported or unrecognized SSL message"))
                return asked.server() + " does not use TLS. Use http:// instead of https:// in the address.";
        }
        return "Could not establish a TLS connection to " + asked.server() + ": " + refused.getMessage();
    }

    private static Map<String, String> commands() {
        Map<String, String> commands = new LinkedHashMap<>();
        for (String same : new String[] {"apps", "sessions", "nodes", "pools", "published"})
            commands.put(same, "carrel " + same);
        commands.put("services", "carrel launch");
        commands.put("quotas", "carrel quota");
        commands.put("homes", "carrel home");
        commands.put("shut-out", "carrel forget --list");
        commands.put("connections", "carrel rserve");
        commands.put("tokens", "carrel token --list");
        commands.put("usage", "carrel ledger");
        return commands;
    }
}
