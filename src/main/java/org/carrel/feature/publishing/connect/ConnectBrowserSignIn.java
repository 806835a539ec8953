package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectResponses.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.carrel.api.TokenRequest;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.domain.user.ClientKey;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Lets a publishing client sign in through the browser (docs/adr/0012):
/// 1. The client sends a token and a public key, and receives the URL of a confirmation page.
/// 2. The client opens that page in the user's browser.
/// 3. The client polls the current-user endpoint until the user confirms the token.
///
/// The URL contains the token's digest and the key, so gateways need not store unconfirmed tokens.
final class ConnectBrowserSignIn {
    private ConnectBrowserSignIn() {}

    static Answer.Whole start(Request request) throws PublishRefusal, IOException {
        JsonNode body = ConnectCall.json(request.body(Json.MAX_REQUEST_BYTES));
        String token = ConnectCall.text(body, "token");
        if (!token.matches("[A-Za-z0-9]{16,100}"))
            throw PublishRefusal.badRequest("token: must be 16 to 100 letters and digits");
        ClientKey key;
        try {
            key = ClientKey.ofClient(ConnectCall.text(body, "public_key"));
        } catch (IllegalArgumentException invalid) {
            throw PublishRefusal.badRequest(String.valueOf(invalid.getMessage()));
        }
        String page = "/account?client=" + TokenRequest.digestOf(token) + "&key=" + key.text();
        return ConnectResponses.ok(object().put("token_claim_url", ConnectCall.portalUrl(request) + page));
    }

    /// Returns the response for an unconfirmed token. The status is 500, because R clients before version 1.4.1
    /// keep polling after a 500 but give up after a 401.
    static Answer.Whole unconfirmedResponse() {
        return ConnectResponses.error(
                500,
                "this client's token has not been confirmed or has expired. To get"
                        + " a new token, add this server to your publishing client. Then"
                        + " confirm the token on the page that opens in your browser");
    }
}
