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

/// Sends the SDK's requests through `OutboundHttp`, because the SDK's own client has no limits.
record ProviderHttp(OutboundHttp http) implements HTTPRequestSender, ResourceRetriever {

    @Override
    public HTTPResponse send(ReadOnlyHTTPRequest asked) throws IOException {
        String body = asked.getBody();
        HttpRequest.Builder request = HttpRequest.newBuilder(asked.getURI())
                .method(
                        asked.getMethod().name(),
                        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        asked.getHeaderMap().forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        HttpResponse<String> answer = http.send(request.build());
        HTTPResponse told = new HTTPResponse(answer.statusCode());
        answer.headers().map().forEach((name, values) -> told.setHeader(name, values.toArray(String[]::new)));
        told.setBody(answer.body());
        return told;
    }

    @Override
    public Resource retrieveResource(URL address) throws IOException {
        HttpResponse<String> answer =
                http.send(HttpRequest.newBuilder(URI.create(address.toString())).build());
        if (answer.statusCode() != 200)
            throw new IOException(address + " responded with status " + answer.statusCode());
        return new Resource(
                answer.body(), answer.headers().firstValue("Content-Type").orElse(null));
    }
}
