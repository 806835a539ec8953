package org.carrel.tools.importers;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.tools.importers.ShinyServerText.Directive;

/// A section of a `shiny-server.conf` with those it stands in: what isn't said here holds as it is said further out.
/// @param above empty: the file itself
record ShinyServerScope(Directive self, Optional<ShinyServerScope> above) {
    /// What a location may hold, one of them or none (`config/shiny-server-rules.config`, `precludes`).
    static final Set<String> CONTENTS = Set.of("site_dir", "app_dir", "user_dirs", "user_apps", "redirect");

    ShinyServerScope below(Directive section) {
        return new ShinyServerScope(section, Optional.of(this));
    }

    /// the nearest of these names, here or further out
    Optional<Directive> find(String... names) {
        return own(names).or(() -> above.flatMap(scope -> scope.find(names)));
    }

    Optional<Directive> own(String... names) {
        return self.inner().stream()
                .filter(it -> List.of(names).contains(it.name()))
                .findFirst();
    }

    private boolean hasContents() {
        return self.inner().stream().anyMatch(it -> CONTENTS.contains(it.name()));
    }

    /// Whether it is a location that holds nothing and inherits nothing, which Shiny Server refuses.
    boolean isVain() {
        return self.is("location")
                && self.inner().stream().noneMatch(it -> it.is("location"))
                && CONTENTS.stream().allMatch(name -> find(name).isEmpty());
    }

    /// The innermost location in this one that says something of an address and has no contents of its own.
    ShinyServerScope about(String address) {
        for (Directive inner : self.inner()) {
            ShinyServerScope scope = below(inner);
            if (inner.is("location") && !scope.hasContents() && (address + "/").startsWith(scope.path() + "/"))
                return scope.about(address);
        }
        return this;
    }

    /// the part of the addresses it is about, without a `/` at either end
    String path() {
        String own = self.is("location") ? self.first().replaceAll("^/+|/+$", "") : "";
        String outer = above.map(ShinyServerScope::path).orElse("");
        return outer.isEmpty() || own.isEmpty() ? outer + own : outer + "/" + own;
    }
}
