package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectAnswers.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.carrel.base.json.Json;
import org.carrel.web.api.TokenRequest;
import org.carrel.domain.user.ClientKey;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Signing in through the browser. A client sends a token and a public key, opens the page that it is told, and asks
/// who it is until its user has said yes there. Both stand in the page's address, so no gateway keeps anything
/// meanwhile (docs/adr/0012).
final class TokenClaims {
    private TokenClaims() {}

    static Answer.Whole begin(Request request) throws PublishRefusal, IOException {
        JsonNode asked = ConnectCall.json(request.body(Json.MAX_REQUEST_BYTES));
        String token = ConnectCall.text(asked, "token");
        if (!token.matches("[A-Za-z0-9]{16,100}"))
            throw new PublishRefusal(400, "token: must be 16 to 100 letters and digits");
        ClientKey key;
        try {
            key = ClientKey.ofClient(ConnectCall.text(asked, "public_key"));
        } catch (IllegalArgumentException unfit) {
            throw new PublishRefusal(400, String.valueOf(unfit.getMessage()));
        }
        String page = "/account?client=" + TokenRequest.digestOf(token) + "&key=" + key.text();
        return ConnectAnswers.ok(object().put("token_claim_url", ConnectCall.portal(request) + page));
    }

    /// R before 1.4.1 gives up at a 401, and goes on asking at a 500.
    static Answer.Whole notYet() {
        return ConnectAnswers.error(
                500,
                "this client's token has not been confirmed or has expired. To get"
                        + " a new token, add this server to your publishing client. Then"
                        + " confirm the token on the page that opens in your browser");
    }
}
