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
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;

/// Converts the exception that ended a command into a message that says what failed and what to do.
public final class CommandErrorMessages {
    private static final String MOVING_HOME = "urn:carrel:moving-home";

    /// The server sends this text even to a request that does not wait, and has therefore been canceled.
    private static final String PROMISED_START = "; your session will start on that server as soon as possible";

    private static final Pattern SCOPE = Pattern.compile("this needs the scope \"([a-z]+)\"");
    private static final Pattern RESOURCE = Pattern.compile(ApiProtocol.ROOT + "/([a-z-]+)(/[a-z0-9_.@-]+)?");
    private static final Map<String, String> COMMANDS = commands();

    private CommandErrorMessages() {}

    /// Describes the request that failed.
    /// @param server the server address that was used
    /// @param tokenSource where the token was read from, or empty if no token was sent
    /// @param tokenCommand the command that obtains a token for this server
    public record RequestContext(String server, Optional<String> tokenSource, String tokenCommand) {}

    static String of(Exception thrown, RequestContext context) {
        return switch (thrown) {
            case ApiException response when response.status() == 401 -> unauthenticatedMessage(context);
            case ApiException response
            when response.status() / 100 == 3 ->
                context.server() + ": " + serverMessage(response)
                        + ". Specify the new address with --url or CARREL_URL.";
            case ApiException response
            when serverMessage(response).endsWith(PROMISED_START) ->
                serverMessage(response).replace(PROMISED_START, "")
                        + ". No session was started. To wait for that server, use `carrel start` or `carrel run` with"
                        + " --queue.";
            case ApiException response -> serverMessage(response) + permissionHint(response, context);
            case ConnectException none -> unreachableMessage(context);
            case NoRouteToHostException none -> unreachableMessage(context);
            case UnknownHostException none -> "Could not resolve the host name in " + context.server();
            case SocketTimeoutException none -> "The request to Carrel at " + context.server() + " timed out.";
            case SocketException broken -> unreachableMessage(context) + " (" + broken.getMessage() + ")";
            case SSLException refused -> tlsMessage(refused, context);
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

    /// Returns the line for a request that waits. It leaves out the progress of a move, because commands print every
    /// line that differs from the previous line.
    static String waitingMessage(ApiException response) {
        boolean isMoving =
                response.problem().filter(it -> MOVING_HOME.equals(it.type())).isPresent();
        return "Waiting: " + (isMoving ? "your files are moving to another server" : serverMessage(response)) + ".";
    }

    /// Returns the server's error message, with REST API paths replaced by the corresponding commands.
    public static String serverMessage(ApiException response) {
        Matcher named = RESOURCE.matcher(Formatting.clean(String.valueOf(response.getMessage())));
        return named.replaceAll(resource -> {
            String command = COMMANDS.get(resource.group(1));
            if (command == null) return Matcher.quoteReplacement(resource.group());
            boolean ofOne = resource.group(1).equals("quotas") && resource.group(2) != null;
            return Matcher.quoteReplacement(
                    "\"" + command + (ofOne ? " " + resource.group(2).substring(1) : "") + "\"");
        });
    }

    private static String unauthenticatedMessage(RequestContext context) {
        return context.tokenSource()
                        .map(where -> "The token in " + where + " is not valid for " + context.server()
                                + ". The token has expired, was revoked, or belongs to"
                                + " another server.\nTo get a new token, run: ")
                        .orElse(context.server() + " requires authentication.\nTo get a token, run: ")
                + context.tokenCommand();
    }

    private static String permissionHint(ApiException response, RequestContext context) {
        if (response.status() != 403) return "";
        String message = String.valueOf(response.getMessage());
        Matcher scope = SCOPE.matcher(message);
        if (!scope.find() && !message.contains("only administrators")) return "";
        return "\n" + scopeHint(scope.hasMatch() ? scope.group(1) : "admin", context.tokenCommand());
    }

    /// Returns a hint on how to get a token with the missing scope. The user's account may have the permission even
    /// though the current token does not.
    static String scopeHint(String scope, String tokenCommand) {
        return "If your account has permission for this action, get a token that has the required scope: "
                + tokenCommand.replaceAll(" --scope .*", "") + " --scope "
                + (scope.equals("use") ? scope : "use," + scope);
    }

    private static String unreachableMessage(RequestContext context) {
        return "Could not connect to Carrel at " + context.server()
                + ". Check that Carrel is running, or specify another address with --url or CARREL_URL";
    }

    private static String tlsMessage(SSLException refused, RequestContext context) {
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            String what = String.valueOf(cause.getMessage());
            if (what.contains("PKIX path building"))
                return "The certificate of " + context.server()
                        + " is not signed by a trusted certificate authority.\nIf you trust the issuer, specify its"
                        + " certificate with --ca FILE or CARREL_CA, or save it as ~/.config/carrel/ca.pem";
            if (cause instanceof CertificateException && what.startsWith("No "))
                return "The certificate of " + context.server() + " does not match the host name: " + what;
            if (what.contains("Unsupported or unrecognized SSL message"))
                return context.server() + " does not use TLS. Use http:// instead of https:// in the address.";
        }
        return "Could not establish a TLS connection to " + context.server() + ": " + refused.getMessage();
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
