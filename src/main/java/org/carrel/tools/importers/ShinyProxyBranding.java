package org.carrel.tools.importers;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.YamlWriter;
import org.carrel.domain.app.App;
import org.carrel.domain.portal.Branding;

/// The parts of a ShinyProxy portal's appearance that Carrel can reproduce.
/// @param title the value of `proxy.title`
/// @param groups the headings in `proxy.template-groups`, by group ID
record ShinyProxyBranding(Optional<String> title, Map<String, String> groups) {
    static ShinyProxyBranding of(SpringSection proxy) {
        Map<String, String> groups = new LinkedHashMap<>();
        for (SpringSection group : proxy.sections("template-groups")) {
            Optional<String> id = group.text("id");
            SpringSection properties = group.section("properties");
            Optional<String> name = properties.text("display-name").or(() -> id);
            if (id.isPresent() && name.isPresent()) groups.put(id.get(), name.get());
            properties.reportUnread(Map.of(), "is not supported");
            group.reportUnread(Map.of(), "is not supported");
        }
        return new ShinyProxyBranding(proxy.text("title"), groups);
    }

    void write(YamlWriter yaml) {
        title.map(name -> ShinyProxyApps.toPlainLine(name, Branding.MAX_NAME_LENGTH))
                .filter(name -> !name.isEmpty())
                .ifPresent(name -> yaml.map("portal", Map.of("name", name)));
    }

    /// Returns the portal category for an app's `template-group`. If `proxy.template-groups` does not define the
    /// group, the result is empty, because ShinyProxy shows no heading for such a group.
    Optional<String> category(String group) {
        return Optional.ofNullable(groups.get(group))
                .map(name -> ShinyProxyApps.toPlainLine(name, App.MAX_CATEGORY_LENGTH))
                .filter(name -> !name.isEmpty());
    }
}
