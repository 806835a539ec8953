package org.carrel.feature.backup.web;

import java.io.IOException;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.backup.service.BackupService;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints for backups of the whole cluster. The client must encrypt the backup.
///
/// A backup contains keys and all users' files, which even portal administrators must not read. The endpoints are
/// therefore available only on the node's local socket.
/// @param backups returns an archive of all nodes, regardless of the requested part name
public record BackupResources(BackupService backups, Audit audit) {
    /// The path for creating backups. Available only on the node's local socket.
    public static final String BACKUPS = ApiProtocol.ROOT + "/backups";

    public List<Route> routes() {
        return List.of(
                Route.post(
                                BACKUPS,
                                "beginBackup",
                                "Start a backup of the whole cluster. This request must be sent to a node's local socket")
                        .requires(AccessRule.ADMIN)
                        .answers(201, BackupInfo.class, "the backup has started; download its numbered pieces in order")
                        .fails(409, "other backups are already in progress")
                        .handledBy(this::start),
                Route.get(
                                BACKUPS + "/{id}/{piece}",
                                "getBackupPiece",
                                "Download one piece of a backup. Request the pieces in order; only the most recent"
                                        + " piece can be requested again. This request must be sent to a node's local socket")
                        .requires(AccessRule.ADMIN)
                        .answers(
                                200,
                                BackupPiece.class,
                                "the response is the requested piece of the backup; pieces are numbered from 0")
                        .fails(409, "the backup failed or was canceled")
                        .handledBy(this::piece));
    }

    private Answer start(ApiCall apiCall) throws InterruptedException {
        requireLocalSocket(apiCall);
        try {
            String id = backups.open("");
            audit.note(apiCall.auditEntry(EventType.BACKUP).withRequest(apiCall.head()));
            return ApiCall.json(201, new BackupInfo(id));
        } catch (IOException refused) {
            throw apiCall.refuse(409, String.valueOf(refused.getMessage()));
        }
    }

    private Answer piece(ApiCall apiCall) throws InterruptedException {
        requireLocalSocket(apiCall);
        if (!apiCall.pathParameter("piece").matches("\\d{1,9}"))
            throw apiCall.refuse(404, "invalid backup piece number; pieces are numbered from 0");
        try {
            BackupService.Piece piece =
                    backups.piece(apiCall.pathParameter("id"), Long.parseLong(apiCall.pathParameter("piece")));
            return ApiCall.json(200, new BackupPiece(piece.bytes(), piece.last(), piece.missing()));
        } catch (IOException failed) {
            throw apiCall.refuse(409, String.valueOf(failed.getMessage()));
        }
    }

    private static void requireLocalSocket(ApiCall apiCall) {
        if (apiCall.request().authMethod() != AuthMethod.LOCAL)
            throw apiCall.refuse(
                    403,
                    "backups cannot be created over the network. Run `carrel backup`"
                            + " on a node, either as root or as the user that Carrel runs as");
    }
}
