package org.carrel.base.json;

import java.util.List;

/// Wraps a list in a JSON object, so that other fields can be added later.
public record Items<T>(List<T> items) {
    public Items {
        items = List.copyOf(items);
    }
}
