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

    /// Returns whether this is a location that neither defines nor inherits content. Shiny Server rejects such a
    /// location.
    boolean isEmptyLocation() {
        return self.is("location")
                && self.inner().stream().noneMatch(it -> it.is("location"))
                && CONTENT_DIRECTIVES.stream().allMatch(name -> find(name).isEmpty());
    }

    /// Returns the innermost nested location that matches the address and has no content of its own, or this scope
    /// if there is none.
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
