package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectResponses.object;
import static org.carrel.feature.publishing.connect.ConnectResponses.ok;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BodyTooLargeException;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// The Posit Connect endpoints that upload a version, deploy it and report the deployment's progress.
record ConnectDeployEndpoints(Publishing publishing, ConnectPinAccess pins) {
    Answer.Whole bundles(ConnectCall call) throws PublishRefusal {
        PublishedApp app = pins.find(call);
        return ok(PythonPins.listedVersions(call, app).stream()
                .filter(version -> publishing.isListed(app, version))
                .filter(visibleTo(call, app))
                .map(version -> ConnectResponses.bundle(app, version))
                .toList());
    }

    Answer.Whole bundle(ConnectCall call) throws PublishRefusal {
        PublishedApp app = pins.find(call);
        return ok(ConnectResponses.bundle(
                app,
                app.history()
                        .version(bundleId(call))
                        .filter(visibleTo(call, app))
                        .orElseThrow(() -> new PublishRefusal(404, "app version not found"))));
    }

    private static int bundleId(ConnectCall call) throws PublishRefusal {
        return ConnectCall.number("bundle_id", call.path().group(2)).orElseThrow();
    }

    private Predicate<AppVersion> visibleTo(ConnectCall call, PublishedApp app) {
        boolean manages = pins.publishes(call)
                && publishing.managed(call.principal()).stream()
                        .anyMatch(it -> it.guid().equals(app.guid()));
        return version -> manages || app.audienceMayRead(version);
    }

    Answer.Whole upload(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = publishing.find(call.principal(), call.resourceId());
        ConnectPinAccess.requireAcceptedOwnership(call, app);
        return ok(ConnectResponses.bundle(app, storeUpload(call)));
    }

    Answer.Whole deleteBundle(ConnectCall call) throws PublishRefusal, InterruptedException {
        int version = bundleId(call);
        PublishedApp app = publishing.find(call.principal(), call.resourceId());
        if (app.isPin() && app.history().live().equals(app.history().version(version)))
            return PythonPins.liveVersionRefusal(call);
        publishing.deletePinVersion(call.requester(), app.guid(), version);
        return PythonPins.deleted(call, app);
    }

    Answer.Whole uploadToApplication(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(object().put("id", storeUpload(call).id()));
    }

    private AppVersion storeUpload(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        call.request().recheckWith(() -> publishing.mayUpload(call.requester(), call.resourceId()));
        long maxBytes = publishing.maxBundleBytes();
        Optional<String> boundary =
                call.request().head().header("Content-Type").flatMap(MultipartFieldStream::boundary);
        try {
            InputStream bundle = boundary.isPresent()
                    ? new MultipartFieldStream(
                            call.body(maxBytes + MultipartFieldStream.MAX_OVERHEAD_BYTES), boundary.get(), "archive")
                    : call.body(maxBytes);
            return publishing.upload(call.requester(), call.resourceId(), bundle);
        } catch (BodyTooLargeException tooLarge) {
            throw new PublishRefusal(
                    413,
                    "the upload is larger than this server's limit of " + (maxBytes >> 20)
                            + " MiB; leave some files out, or ask an administrator to raise publishing.size");
        }
    }

    Answer.Whole deploy(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(object().put("task_id", startDeployment(call, "bundle_id").id()));
    }

    Answer.Whole deployApplication(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(object().put("id", startDeployment(call, "bundle").id()));
    }

    private Deployment startDeployment(ConnectCall call, String field)
            throws PublishRefusal, IOException, InterruptedException {
        JsonNode body = call.json();
        OptionalInt version = ConnectCall.number(field, ConnectCall.text(body, field));
        boolean activates = switch (ConnectCall.text(body, "activate")) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw PublishRefusal.badRequest("activate: must be true or false");
        };
        return publishing.deploy(call.requester(), call.resourceId(), version, activates);
    }

    /// Returns a deployment's progress by long polling. The R client and Quarto poll without a delay, and rely on
    /// the server to honor the `wait` parameter.
    Answer.Whole task(ConnectCall call) throws PublishRefusal, InterruptedException {
        Duration wait = Duration.ofSeconds(call.number("wait", 0));
        return ok(taskJson(
                publishing.await(call.principal(), call.resourceId(), call.number("first", 0), wait),
                "output",
                "last"));
    }

    Answer.Whole taskOfApplication(ConnectCall call) throws PublishRefusal, InterruptedException {
        int first = call.number("first_status", 0);
        return ok(taskJson(
                publishing.await(call.principal(), call.resourceId(), first, Duration.ZERO), "status", "last_status"));
    }

    /// Converts a task to JSON. A failed task sets both `error` and `code`, because Posit Publisher checks only
    /// `error` and Quarto checks only `code`.
    private static ObjectNode taskJson(Publishing.Task task, String linesField, String cursorField) {
        Deployment deployment = task.deployment();
        ObjectNode json = object().put("id", deployment.id())
                .put(cursorField, task.next())
                .put("finished", !deployment.runs())
                .put("code", deployment.runs() || deployment.succeeded() ? 0 : 1)
                .put("error", deployment.outcome().error())
                .putNull("result");
        task.lines().forEach(json.putArray(linesField)::add);
        return json;
    }
}
