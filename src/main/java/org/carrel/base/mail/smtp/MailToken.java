package org.carrel.base.mail.smtp;

import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.base.json.Json;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.TemporaryMailException;

/// Gets an access token for SMTP with the client credentials grant (RFC 6749, section 4.4). Microsoft 365 requires such
/// a token instead of a password.
final class MailToken {
    private MailToken() {}

    static String fetch(MailSettings.OAuth client, String secret) throws IOException {
        String form = "grant_type=client_credentials&client_id=" + encoded(client.clientId()) + "&client_secret="
                + encoded(secret) + "&scope=" + encoded(client.scope());
        HttpRequest request = HttpRequest.newBuilder(client.tokenUrl())
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form))
                .build();
        HttpResponse<String> response = send(request);
        String token = field(response, "access_token");
        if (token.isEmpty())
            throw new IOException(
                    "could not get an access token for the mail server; check `mail.oauth` and the client secret. "
                            + "%s responded with status %d: %.300s"
                                    .formatted(
                                            client.tokenUrl(),
                                            response.statusCode(),
                                            field(response, "error_description")));
        return token;
    }

    private static HttpResponse<String> send(HttpRequest request) throws TemporaryMailException {
        String cause;
        try {
            HttpResponse<String> response = new OutboundHttp(Optional.empty()).send(request);
            if (response.statusCode() != 429 && response.statusCode() < 500) return response;
            cause = request.uri() + " responded with status " + response.statusCode();
        } catch (IOException unreachable) {
            cause = unreachable.getMessage();
        }
        throw new TemporaryMailException("could not get an access token for the mail server: " + cause);
    }

    private static String field(HttpResponse<String> response, String name) {
        try {
            return Json.readTree(response.body().getBytes(StandardCharsets.UTF_8))
                    .path(name)
                    .asText("")
                    .replaceAll("\\p{Cc}+", " ");
        } catch (IOException notJson) {
            return "";
        }
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
