package org.carrel.feature.backup.web;

import java.io.IOException;
import java.util.List;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// Backups of the whole cluster, not encrypted: whoever asks does that. There are keys and everybody's files in them,
/// which is more than an administrator of the portal may have: so they are given out through the node's own socket
/// only.
public final class BackupResources {
    private final BackupDesk backups;
    private final Audit audit;

    /// @param backups one part, under any name: an archive of all nodes
    public BackupResources(BackupDesk backups, Audit audit) {
        this.backups = backups;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.post(
                                ApiWords.BACKUPS,
                                "beginBackup",
                                "Start a backup of the whole cluster. This request must be sent to a node's local socket")
                        .to(AccessRule.ADMIN)
                        .answers(
                                201,
                                new Shape.Record(BackupInfo.class),
                                "the backup has started; download its numbered pieces in order")
                        .fails(409, "other backups are already in progress")
                        .by(this::begin),
                Route.get(
                                ApiWords.BACKUPS + "/{id}/{piece}",
                                "getBackupPiece",
                                "Download one piece of a backup. Request the pieces in order; only the most recent"
                                        + " piece can be requested again. This request must be sent to a node's local socket")
                        .to(AccessRule.ADMIN)
                        .answers(
                                200,
                                new Shape.Record(BackupPiece.class),
                                "the response is the requested piece of the backup; pieces are numbered from 0")
                        .fails(409, "the backup failed or was canceled")
                        .by(this::piece));
    }

    private Answer begin(ApiCall apiCall) throws InterruptedException {
        mustBeLocal(apiCall);
        try {
            String id = backups.open("");
            audit.note(Entry.of(What.BACKUP, apiCall.asker().user(), Entry.OK).asked(apiCall.head()));
            return ApiCall.json(201, new BackupInfo(id));
        } catch (IOException refused) {
            throw apiCall.refuse(409, String.valueOf(refused.getMessage()));
        }
    }

    private Answer piece(ApiCall apiCall) throws InterruptedException {
        mustBeLocal(apiCall);
        if (!apiCall.name("piece").matches("\\d{1,9}"))
            throw apiCall.refuse(404, "invalid backup piece number; pieces are numbered from 0");
        try {
            BackupDesk.Piece piece = backups.piece(apiCall.name("id"), Long.parseLong(apiCall.name("piece")));
            return ApiCall.json(200, new BackupPiece(piece.bytes(), piece.last(), piece.missing()));
        } catch (IOException failed) {
            throw apiCall.refuse(409, String.valueOf(failed.getMessage()));
        }
    }

    private static void mustBeLocal(ApiCall apiCall) {
        if (apiCall.request().proof() != Proof.LOCAL)
            throw apiCall.refuse(
                    403,
                    "backups cannot be created over the network. Run `carrel backup`"
                            + " on a node, either as root or as the user that Carrel runs as");
    }
}
