package org.carrel.feature.publishing.details;

import static org.carrel.feature.publishing.web.PublishedRoutes.APP_PATH;
import static org.carrel.feature.publishing.web.PublishedRoutes.caller;
import static org.carrel.feature.publishing.web.PublishedRoutes.mapRefusals;
import static org.carrel.feature.publishing.web.PublishedRoutes.mutatingRoute;
import static org.carrel.feature.publishing.web.PublishedRoutes.readingRoute;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.model.AppDetails;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.AppDetailsStore;
import org.carrel.feature.publishing.service.PictureFormat;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.service.UploadedFiles;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.feature.publishing.web.PublishedRoutes;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints for an app's picture and for the download of its versions.
public record UploadedFileResources(
        Publishing publishing, PublishedMapper mapper, AppDetailsStore details, UploadedFiles files, Audit audit) {
    private static final String PICTURE = APP_PATH + "/picture";
    private static final String UNAVAILABLE = "no node that has the file is responding";

    public List<Route> routes() {
        return List.of(
                mutatingRoute(Route.post(
                                PICTURE,
                                "setPublishedPicture",
                                "Set the picture on an app's tile to a PNG, JPEG or WebP image"))
                        .fileBody("application/octet-stream")
                        .answers(200, PublishedInfo.class, "the updated app")
                        .fails(413, "the picture is larger than 512 KiB")
                        .fails(507, "there is not enough disk space for the picture")
                        .handledBy(mapRefusals(this::setPicture)),
                readingRoute(Route.get(PICTURE, "getPublishedPicture", "Get the picture of a published app"))
                        .parameter(
                                "v",
                                Route.Parameter.Type.TEXT,
                                "ignored; a new value makes browsers load the image again")
                        .answers(200, new Route.Shape.Image(), "the picture")
                        .fails(503, UNAVAILABLE)
                        .handledBy(mapRefusals(this::picture)),
                mutatingRoute(Route.delete(PICTURE, "removePublishedPicture", "Remove the picture of a published app"))
                        .answers(200, PublishedInfo.class, "the updated app")
                        .handledBy(mapRefusals(this::removePicture)),
                readingRoute(Route.get(
                                APP_PATH + "/versions/{number}/bundle",
                                "downloadVersion",
                                "Download a version of an app"))
                        .answers(200, new Route.Shape.Binary(), "the tar.gz archive as it was uploaded")
                        .fails(503, UNAVAILABLE)
                        .handledBy(mapRefusals(this::download)));
    }

    private Answer setPicture(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = publishing.findChangeable(caller(call), call.pathParameter("app"));
        call.recheckWith(who -> publishing.mayChange(who, app.guid()));
        details.setPicture(app.guid(), call.file(PictureFormat.MAX_BYTES));
        publishing.auditChange(caller(call), app, "picture", "set");
        return ApiCall.json(200, mapper.info(app));
    }

    private Answer removePicture(ApiCall call) throws PublishRefusal {
        PublishedApp app = publishing.findChangeable(caller(call), call.pathParameter("app"));
        details.removePicture(app.guid());
        publishing.auditChange(caller(call), app, "picture", "removed");
        return ApiCall.json(200, mapper.info(app));
    }

    private Answer picture(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = publishing.find(call.caller(), call.pathParameter("app"));
        AppDetails.Picture picture =
                details.picture(app.guid()).orElseThrow(() -> call.refuse(404, "this app has no picture"));
        return ApiCall.image(picture.mediaType(), Files.readAllBytes(files.get(picture.digest())));
    }

    private Answer download(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = publishing.find(call.caller(), call.pathParameter("app"));
        AppVersion version = PublishedRoutes.version(app, call.pathParameter("number"));
        call.recheckWith(who -> publishing.maySee(who, app.guid()));
        Path bundle = files.get(version.bundle());
        Audit.Entry entry = call.auditEntry(Audit.EventType.PUBLISHED_DOWNLOADED)
                .with("app", app.app())
                .with("version", version.number())
                .withRequest(call.head());
        return new Answer.Download(
                app.app() + "-" + version.number() + ".tar.gz", OptionalLong.of(Files.size(bundle)), out -> {
                    audit.note(entry);
                    Files.copy(bundle, out);
                });
    }
}
