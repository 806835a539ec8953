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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// What is asked without the browser: tokens, and what they tell of their user.
final class TokenEndpoint {
    private final ClientID client;
    private final Optional<Path> secretFile;
    private final ProviderHttp http;

    TokenEndpoint(ClientID client, Optional<Path> secretFile, ProviderHttp http) {
        this.client = client;
        this.secretFile = secretFile;
        this.http = http;
    }

    /// Trying again won't help: the provider said no, or couldn't be asked as the settings have it.
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        /// The OAuth error code, or `""` if the response had none.
        final String code;
        /// whoever asks for whatever is refused: the id or the secret is wrong
        final boolean isOfClient;

        /// @param why the client can't prove who it is
        private RefusedException(String why) {
            super(why);
            code = "";
            isOfClient = true;
        }

        private RefusedException(ErrorObject error) {
            super(Objects.toString(error.getCode(), "status " + error.getHTTPStatusCode())
                    + (error.getDescription() == null ? "" : ": " + error.getDescription()));
            code = Objects.toString(error.getCode(), "");
            isOfClient = OAuth2Error.INVALID_CLIENT.equals(error) || OAuth2Error.UNAUTHORIZED_CLIENT.equals(error);
        }
    }

    OIDCTokens ask(OIDCProviderMetadata provider, AuthorizationGrant grant) throws IOException {
        TokenRequest request = secretFile.isPresent()
                ? new TokenRequest.Builder(provider.getTokenEndpointURI(), proof(provider, secretFile.get()), grant)
                        .build()
                : new TokenRequest.Builder(provider.getTokenEndpointURI(), client, grant).build();
        HTTPResponse answer = request.toHTTPRequest().send(http);
        try {
            TokenResponse told = OIDCTokenResponseParser.parse(answer);
            if (!told.indicatesSuccess())
                throw new RefusedException(told.toErrorResponse().getErrorObject());
            return ((OIDCTokenResponse) told.toSuccessResponse()).getOIDCTokens();
        } catch (ParseException unfit) {
            throw new IOException(
                    provider.getTokenEndpointURI() + " responded with status " + answer.getStatusCode()
                            + " and no token",
                    unfit);
        }
    }

    /// The secret is read each time: it may be renewed while Carrel runs.
    private ClientAuthentication proof(OIDCProviderMetadata provider, Path file) throws IOException {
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

    /// @param subject whose it must be
    /// @return nothing if the provider has no userinfo endpoint, or if the token is for another API
    Map<String, Object> userInfo(OIDCProviderMetadata provider, AccessToken access, String subject) throws IOException {
        if (provider.getUserInfoEndpointURI() == null) return Map.of();
        HTTPResponse answer = new UserInfoRequest(provider.getUserInfoEndpointURI(), access)
                .toHTTPRequest()
                .send(http);
        // Entra ID's endpoint is part of Microsoft Graph, which refuses access tokens for other APIs.
        if (answer.getStatusCode() == 401 && String.valueOf(answer.getBody()).contains("InvalidAuthenticationToken"))
            return Map.of();
        try {
            UserInfoResponse told = UserInfoResponse.parse(answer);
            if (!told.indicatesSuccess())
                throw new IOException(
                        provider.getUserInfoEndpointURI() + " responded with status " + answer.getStatusCode());
            UserInfo info = told.toSuccessResponse().getUserInfo();
            if (info == null)
                throw new IOException("signed userinfo responses are not supported; configure the"
                        + " identity provider to include groups in the ID token");
            if (!info.getSubject().getValue().equals(subject))
                throw new IOException("the userinfo response is for a different user");
            return info.toJSONObject();
        } catch (ParseException unfit) {
            throw new IOException(
                    provider.getUserInfoEndpointURI() + " responded with status " + answer.getStatusCode(), unfit);
        }
    }
}
