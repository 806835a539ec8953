package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.auth.identity.SignedTokens;

/// The calls of those who publish; see the package.
public final class ConnectFace implements Handler {
    private static final String API = "/__api__";
    /// asked until the user has said yes to a client
    private static final List<String> WHO_AM_I = List.of(API + "/users/current", API + "/v1/user");

    private final ClientProofs proofs;
    private final ContentAddress content;
    private final List<Row> table;

    private interface Call {
        Answer.Whole answer(ConnectCall call) throws PublishRefusal, IOException, InterruptedException;
    }

    /// Every row has the rule `PUBLISH_TOKEN`: a `ConnectCall` needs the principal that `ClientProofs.publisher`
    /// returns.
    private record Row(String method, Pattern path, Call call) {
        /// @param path `*` stands for one segment
        Row(String method, String path, Call call) {
            this(method, Pattern.compile(API + path.replace("*", "([^/]+)") + "/?"), call);
        }
    }

    /// @param wallTime the clock that clients' are compared with
    public ConnectFace(Publishing publishing, SignedTokens tokens, InstantSource wallTime) {
        proofs = new ClientProofs(publishing, tokens, wallTime);
        content = new ContentAddress(publishing, proofs);
        ContentCalls apps = new ContentCalls(publishing);
        DeployCalls deploys = new DeployCalls(publishing);
        PermissionCalls permissions = new PermissionCalls(publishing);
        table = List.of(
                new Row("GET", "/v1/user", ServerCalls::user),
                new Row("GET", "/server_settings/applications", _ -> ServerCalls.applications(publishing.mostBytes())),
                new Row("GET", "/server_settings/scheduler", ServerCalls::scheduler),
                new Row("GET", "/server_settings/scheduler/*", ServerCalls::scheduler),
                new Row("GET", "/v1/server_settings/(?:r|python|quarto)", ServerCalls::runtimes),
                new Row("GET", "/v1/content", apps::list),
                new Row("POST", "/v1/content", apps::create),
                new Row("GET", "/v1/content/*", apps::one),
                new Row("PATCH", "/v1/content/*", apps::change),
                new Row("DELETE", "/v1/content/*", apps::delete),
                new Row("GET", "/v1/content/*/environment", apps::variables),
                new Row("PATCH", "/v1/content/*/environment", apps::setVariables),
                new Row("GET", "/v1/content/*/permissions", permissions::list),
                new Row("POST", "/v1/content/*/permissions", permissions::grant),
                new Row("DELETE", "/v1/content/*/permissions/*", permissions::withdraw),
                new Row("GET", "/v1/content/*/bundles", deploys::bundles),
                new Row("POST", "/v1/content/*/bundles", deploys::upload),
                new Row("POST", "/v1/content/*/deploy", deploys::deploy),
                new Row("GET", "/v1/tasks/*", deploys::task),
                // from before /v1: all R clients and older ones for Python ask some of these
                new Row("GET", "/(?:users/current|me)", ServerCalls::user),
                new Row("GET", "/applications", apps::listApplications),
                new Row("POST", "/applications", apps::createApplication),
                new Row("GET", "/applications/*", apps::application),
                new Row("GET", "/applications/*/config", apps::config),
                new Row("POST", "/applications/*/upload", deploys::uploadToApplication),
                new Row("POST", "/applications/*/deploy", deploys::deployApplication),
                new Row("GET", "/tasks/*", deploys::taskOfApplication));
    }

    /// The method and the path pattern of each call that requires a publisher.
    List<Map.Entry<String, Pattern>> calls() {
        return table.stream().map(row -> Map.entry(row.method(), row.path())).toList();
    }

    public static boolean knows(String path) {
        return path.equals(API) || path.startsWith(API + "/") || ContentAddress.knows(path);
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        try {
            return ContentAddress.knows(request.head().path()) ? content.answer(request) : call(request);
        } catch (PublishRefusal refusal) {
            return ConnectAnswers.error(refusal.status(), refusal.sentence());
        } catch (UnsoundBody unsound) {
            return ConnectAnswers.error(400, String.valueOf(unsound.getMessage()));
        }
    }

    private Answer.Whole call(Request request) throws PublishRefusal, IOException, InterruptedException {
        String method = request.head().method();
        String path = request.head().path();
        // by this R tells whether a server is one, before anybody has signed in
        if (method.equals("GET") && path.equals(API + "/server_settings")) return ServerCalls.settings();
        if (method.equals("POST") && path.equals(API + "/tokens")) return TokenClaims.begin(request);
        if (WHO_AM_I.contains(path) && proofs.isUnconfirmed(request)) return TokenClaims.notYet();
        for (Row row : table) {
            Matcher named = row.path().matcher(path);
            if (row.method().equals(method) && named.matches())
                return row.call().answer(new ConnectCall(request, proofs.publisher(request), named));
        }
        throw new PublishRefusal(
                404,
                "Carrel does not support this Posit Connect API endpoint;"
                        + " only the endpoints for publishing are supported");
    }
}
