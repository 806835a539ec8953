package org.carrel.feature.quotas.disk;

import java.io.IOException;
import org.carrel.domain.user.Owner;
import org.carrel.feature.files.api.AccountFiles;

/// Measures a user's whole home directory. The files feature also reports each result to `UploadLimits`.
@FunctionalInterface
public interface HomeMeter {
    AccountFiles.Usage measure(Owner user) throws IOException, InterruptedException;
}
