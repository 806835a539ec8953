package org.carrel.auth.pam.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.auth.pam.PamService;

/// Finds modules that ask for a one-time code in a PAM service and in the services that it includes. Carrel cannot use
/// these modules, because its sign-in form has only a name and a password. Source: pam.conf(5).
final class PamOtpModules {
    private static final int MAX_INCLUDE_DEPTH = 8;
    private static final Pattern INCLUDE =
            Pattern.compile("(?m)^[ \\t]*(?:@include|-?auth[ \\t]+(?:include|substack))[ \\t]+([\\w.-]+)");
    /// Lines with `forward_pass` do not match, because pam_google_authenticator then reads the code from the end of
    /// the password.
    private static final Pattern MODULE = Pattern.compile(
            "(?m)^[ \\t]*-?auth[ \\t].*?\\b(pam_(?:google_authenticator|oath|otpw|u2f)\\.so)\\b(?!.*\\bforward_pass\\b)");

    private PamOtpModules() {}

    /// Returns an error message if the service asks for a one-time code.
    static Optional<String> problem(PamService service) {
        return modules(service.effectiveDirectory(), service.name(), MAX_INCLUDE_DEPTH)
                .findFirst()
                .map(module -> module
                        + " asks for a one-time code, but the sign-in page has no field for such a code. Use a PAM"
                        + " service without this module. For pam_google_authenticator.so, you can instead add the"
                        + " option forward_pass, which lets users type the code after their password");
    }

    private static Stream<String> modules(Path directory, String service, int remainingDepth) {
        String lines;
        try {
            lines = Files.readString(directory.resolve(service), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return Stream.empty(); // PAM itself reports an unreadable file.
        }
        Stream<String> own = names(MODULE, lines);
        if (remainingDepth == 0) return own;
        return Stream.concat(own, names(INCLUDE, lines).flatMap(file -> modules(directory, file, remainingDepth - 1)));
    }

    private static Stream<String> names(Pattern pattern, String lines) {
        return pattern.matcher(lines).results().map(found -> found.group(1));
    }
}
