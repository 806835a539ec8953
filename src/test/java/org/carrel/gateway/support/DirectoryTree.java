package org.carrel.gateway.support;

import java.nio.file.Path;
import org.carrel.base.http.ServedTree;

/// Published files that are already on this node.
public record DirectoryTree(Path directory, String startPage) implements ServedTree {
    @Override
    public String item() {
        return id();
    }

    @Override
    public String id() {
        return directory + " " + startPage;
    }

    @Override
    public Local open() {
        return new Local(id(), directory, startPage);
    }
}
