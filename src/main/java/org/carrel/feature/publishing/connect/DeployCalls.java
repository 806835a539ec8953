package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectAnswers.object;
import static org.carrel.feature.publishing.connect.ConnectAnswers.ok;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BodyTooLarge;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// Uploading a version, deploying it, and following that to its end.
record DeployCalls(Publishing publishing) {
    Answer.Whole bundles(ConnectCall call) throws PublishRefusal {
        PublishedApp app = publishing.find(call.who(), call.subject());
        return ok(app.history().versions().stream()
                .map(version -> ConnectAnswers.bundle(app, version))
                .toList());
    }

    Answer.Whole upload(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = publishing.find(call.who(), call.subject());
        return ok(ConnectAnswers.bundle(app, uploaded(call)));
    }

    Answer.Whole uploadToApplication(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(object().put("id", uploaded(call).id()));
    }

    private AppVersion uploaded(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        long most = publishing.mostBytes();
        Optional<String> boundary = call.request().head().header("Content-Type").flatMap(FormPart::boundary);
        try {
            InputStream bundle = boundary.isPresent()
                    ? new FormPart(call.body(most + FormPart.BESIDE_MOST), boundary.get(), "archive")
                    : call.body(most);
            return publishing.upload(call.asker(), call.subject(), bundle);
        } catch (BodyTooLarge tooLarge) {
            throw new PublishRefusal(
                    413,
                    "the upload is larger than this server's limit of " + (most >> 20)
                            + " MiB; leave some files out, or ask an administrator to raise publishing.size");
        }
    }

    Answer.Whole deploy(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(object().put("task_id", deployed(call, "bundle_id").id()));
    }

    Answer.Whole deployApplication(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(object().put("id", deployed(call, "bundle").id()));
    }

    private Deployment deployed(ConnectCall call, String field)
            throws PublishRefusal, IOException, InterruptedException {
        JsonNode wanted = call.json();
        OptionalInt version = ConnectCall.number(field, ConnectCall.text(wanted, field));
        boolean activates = switch (ConnectCall.text(wanted, "activate")) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw new PublishRefusal(400, "activate: must be true or false");
        };
        return publishing.deploy(call.asker(), call.subject(), version, activates);
    }

    /// R and Quarto ask again at once, and rely on `wait`.
    Answer.Whole task(ConnectCall call) throws PublishRefusal, InterruptedException {
        Duration wait = Duration.ofSeconds(call.number("wait", 0));
        return ok(shown(publishing.await(call.who(), call.subject(), call.number("first", 0), wait), "output", "last"));
    }

    Answer.Whole taskOfApplication(ConnectCall call) throws PublishRefusal, InterruptedException {
        int first = call.number("first_status", 0);
        return ok(shown(publishing.await(call.who(), call.subject(), first, Duration.ZERO), "status", "last_status"));
    }

    /// Of a failure Publisher looks at `error` alone, and Quarto at `code`.
    private static ObjectNode shown(Publishing.Task task, String lines, String next) {
        Deployment deployment = task.deployment();
        ObjectNode shown = object().put("id", deployment.id())
                .put(next, task.next())
                .put("finished", !deployment.runs())
                .put("code", deployment.runs() || deployment.succeeded() ? 0 : 1)
                .put("error", deployment.outcome().error())
                .putNull("result");
        task.lines().forEach(shown.putArray(lines)::add);
        return shown;
    }
}
