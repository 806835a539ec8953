package org.carrel.auth.oidc;

import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.token.AccessToken;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Calls a provider's token and userinfo endpoints directly, without the browser.
final class TokenEndpoint {
    private final ClientID client;
    private final Optional<Path> secretFile;
    private final ProviderHttp http;

    TokenEndpoint(ClientID client, Optional<Path> secretFile, ProviderHttp http) {
        this.client = client;
        this.secretFile = secretFile;
        this.http = http;
    }

    /// Thrown if the provider rejects the request or the client is misconfigured. Retrying does not help.
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        /// The OAuth error code, or `""` if the response had none.
        final String code;
        /// True if the client ID or secret is wrong, so that every request will be rejected.
        final boolean isClientRejected;

        /// @param reason explains why the client cannot authenticate
        private RefusedException(String reason) {
            super(reason);
            code = "";
            isClientRejected = true;
        }

        private RefusedException(ErrorObject error) {
            super(Objects.toString(error.getCode(), "status " + error.getHTTPStatusCode())
                    + (error.getDescription() == null ? "" : ": " + error.getDescription()));
            code = Objects.toString(error.getCode(), "");
            isClientRejected =
                    OAuth2Error.INVALID_CLIENT.equals(error) || OAuth2Error.UNAUTHORIZED_CLIENT.equals(error);
        }
    }

    OIDCTokens requestTokens(OIDCProviderMetadata provider, AuthorizationGrant grant) throws IOException {
        URI endpoint = provider.getTokenEndpointURI();
        TokenRequest.Builder request = secretFile.isPresent()
                ? new TokenRequest.Builder(endpoint, clientAuthentication(provider, secretFile.get()), grant)
                : new TokenRequest.Builder(endpoint, client, grant);
        HTTPResponse response = request.build().toHTTPRequest().send(http);
        try {
            TokenResponse parsed = OIDCTokenResponseParser.parse(response);
            if (!parsed.indicatesSuccess())
                throw new RefusedException(parsed.toErrorResponse().getErrorObject());
            return ((OIDCTokenResponse) parsed.toSuccessResponse()).getOIDCTokens();
        } catch (ParseException invalid) {
            throw new IOException(
                    endpoint + " responded with status " + response.getStatusCode() + " and no token", invalid);
        }
    }

    /// Reads the client secret on every call, because the secret may be rotated while Carrel is running.
    private ClientAuthentication clientAuthentication(OIDCProviderMetadata provider, Path file) throws IOException {
        Secret secret;
        try {
            secret = new Secret(Files.readString(file).strip());
        } catch (IOException unread) {
            throw new RefusedException("could not read the client secret: " + unread);
        }
        List<ClientAuthenticationMethod> known = provider.getTokenEndpointAuthMethods();
        boolean basic = known == null || known.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
        return basic ? new ClientSecretBasic(client, secret) : new ClientSecretPost(client, secret);
    }

    /// Fetches the user's claims from the userinfo endpoint.
    /// @param subject the subject that the response must have
    /// @return an empty map if the provider has no userinfo endpoint, or if the token is for another API
    Map<String, Object> userInfo(OIDCProviderMetadata provider, AccessToken access, String subject) throws IOException {
        URI endpoint = provider.getUserInfoEndpointURI();
        if (endpoint == null) return Map.of();
        HTTPResponse response =
                new UserInfoRequest(endpoint, access).toHTTPRequest().send(http);
        // Entra ID's endpoint is part of Microsoft Graph, which refuses access tokens for other APIs.
        if (response.getStatusCode() == 401
                && String.valueOf(response.getBody()).contains("InvalidAuthenticationToken")) return Map.of();
        try {
            UserInfoResponse parsed = UserInfoResponse.parse(response);
            if (!parsed.indicatesSuccess())
                throw new IOException(endpoint + " responded with status " + response.getStatusCode());
            UserInfo info = parsed.toSuccessResponse().getUserInfo();
            if (info == null)
                throw new IOException("signed userinfo responses are not supported; configure the"
                        + " identity provider to include groups in the ID token");
            if (!info.getSubject().getValue().equals(subject))
                throw new IOException("the userinfo response is for a different user");
            return info.toJSONObject();
        } catch (ParseException invalid) {
            throw new IOException(endpoint + " responded with status " + response.getStatusCode(), invalid);
        }
    }
}
