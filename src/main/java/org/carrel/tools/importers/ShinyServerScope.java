package org.carrel.tools.importers;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.tools.importers.ShinyServerParser.Directive;

/// A block of a `shiny-server.conf` file together with its enclosing blocks, from which it inherits directives.
/// @param parent the enclosing scope, or empty for the top level
record ShinyServerScope(Directive self, Optional<ShinyServerScope> parent) {
    /// The mutually exclusive directives that define what a location serves. Source: `precludes` in
    /// `config/shiny-server-rules.config`.
    static final Set<String> CONTENT_DIRECTIVES = Set.of("site_dir", "app_dir", "user_dirs", "user_apps", "redirect");

    ShinyServerScope child(Directive section) {
        return new ShinyServerScope(section, Optional.of(this));
    }

    /// Returns the innermost directive that has one of the names, searching this block and then the enclosing
    /// blocks.
    Optional<Directive> find(String... names) {
        return findOwn(names).or(() -> parent.flatMap(scope -> scope.find(names)));
    }

    Optional<Directive> findOwn(String... names) {
        return self.inner().stream()
                .filter(it -> List.of(names).contains(it.name()))
                .findFirst();
    }

    private boolean hasContents() {
        return self.inner().stream().anyMatch(it -> CONTENT_DIRECTIVES.contains(it.name()));
    }

    /// Returns whether this is a `location` block with nothing to serve. Such a block has no nested location, and
    /// neither contains nor inherits a directive such as `app_dir`. Shiny Server rejects it.
    boolean isEmptyLocation() {
        return self.is("location")
                && self.inner().stream().noneMatch(it -> it.is("location"))
                && CONTENT_DIRECTIVES.stream().allMatch(name -> find(name).isEmpty());
    }

    /// Returns the innermost nested `location` block that matches the URL path `address`. Blocks that have their
    /// own content directive, such as `app_dir`, are skipped. If no block matches, returns this scope.
    ShinyServerScope scopeFor(String address) {
        for (Directive inner : self.inner()) {
            ShinyServerScope scope = child(inner);
            if (inner.is("location") && !scope.hasContents() && (address + "/").startsWith(scope.path() + "/"))
                return scope.scopeFor(address);
        }
        return this;
    }

    /// Returns the URL path that this scope covers, without leading or trailing slashes.
    String path() {
        String own = self.is("location") ? self.first().replaceAll("^/+|/+$", "") : "";
        String outer = parent.map(ShinyServerScope::path).orElse("");
        return outer.isEmpty() || own.isEmpty() ? outer + own : outer + "/" + own;
    }
}
