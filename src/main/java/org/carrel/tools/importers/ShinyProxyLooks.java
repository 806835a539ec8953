package org.carrel.tools.importers;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.portal.Branding;

/// What ShinyProxy's portal looked like, as far as ours can look like it.
/// @param title  `proxy.title`
/// @param groups headings of apps by their ids: `proxy.template-groups`
record ShinyProxyLooks(Optional<String> title, Map<String, String> groups) {
    static ShinyProxyLooks of(SpringSection proxy) {
        Map<String, String> groups = new LinkedHashMap<>();
        for (SpringSection group : proxy.sections("template-groups")) {
            Optional<String> id = group.text("id");
            SpringSection properties = group.section("properties");
            Optional<String> name = properties.text("display-name").or(() -> id);
            if (id.isPresent() && name.isPresent()) groups.put(id.get(), name.get());
            properties.rest(Map.of(), "is not supported");
            group.rest(Map.of(), "is not supported");
        }
        return new ShinyProxyLooks(proxy.text("title"), groups);
    }

    void write(YamlText yaml) {
        title.map(name -> ShinyProxyApps.cut(name, Branding.NAME_MOST))
                .filter(name -> !name.isEmpty())
                .ifPresent(name -> yaml.map("portal", Map.of("name", name)));
    }

    /// @param group as an app names it; one that isn't defined had no heading there either
    Optional<String> category(String group) {
        return Optional.ofNullable(groups.get(group))
                .map(name -> ShinyProxyApps.cut(name, App.CATEGORY_MOST))
                .filter(name -> !name.isEmpty());
    }
}
