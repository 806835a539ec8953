package org.carrel.auth.oidc;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.oauth2.sdk.http.HTTPRequestSender;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.http.ReadOnlyHTTPRequest;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.carrel.base.http.client.OutboundHttp;

/// Sends the requests of the OpenID Connect SDK through `OutboundHttp`, because the SDK's own HTTP client enforces no
/// limits.
record ProviderHttp(OutboundHttp http) implements HTTPRequestSender, ResourceRetriever {

    @Override
    public HTTPResponse send(ReadOnlyHTTPRequest sdkRequest) throws IOException {
        String body = sdkRequest.getBody();
        HttpRequest.Builder request = HttpRequest.newBuilder(sdkRequest.getURI())
                .method(
                        sdkRequest.getMethod().name(),
                        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        sdkRequest.getHeaderMap().forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        HttpResponse<String> response = http.send(request.build());
        HTTPResponse sdkResponse = new HTTPResponse(response.statusCode());
        response.headers().map().forEach((name, values) -> sdkResponse.setHeader(name, values.toArray(String[]::new)));
        sdkResponse.setBody(response.body());
        return sdkResponse;
    }

    @Override
    public Resource retrieveResource(URL address) throws IOException {
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(URI.create(address.toString())).build());
        if (response.statusCode() != 200)
            throw new IOException(address + " responded with status " + response.statusCode());
        return new Resource(
                response.body(), response.headers().firstValue("Content-Type").orElse(null));
    }
}
