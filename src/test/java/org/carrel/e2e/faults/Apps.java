package org.carrel.e2e.faults;

import java.util.List;
import java.util.Map;
import org.carrel.e2e.PublishClient;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Model.App;

/// The actions on the apps that users publish.
record Apps(Model model, Picker pick) {
    private static final int MAX_APPS = 3;

    String publish(Gateway at) throws Exception {
        Picker.onlyIf(model.appsAt(at).size() < MAX_APPS);
        return publish(at, pick.user(at));
    }

    String publish(Gateway at, Account user) throws Exception {
        String token = user.tokenAt(at).orElseThrow();
        var app = at.send(SimpleHttp.bearer(token), "POST", "published", Map.of("name", "report" + model.nextNumber()))
                .require()
                .json();
        String guid = app.get("guid").asText();
        Map<String, String> files = Map.of("manifest.json", PublishClient.manifest("static"), "index.html", guid);
        deploy(at, token, guid, files);
        model.apps.add(new App(guid, app.get("app").asText(), user, at));
        return "published " + app.get("app").asText() + " as " + user;
    }

    /// Publishes in the same way as the clients of Posit Connect, which include the `pins` package.
    static void deploy(Gateway at, String token, String guid, Map<String, String> files) throws Exception {
        try {
            PublishClient.TaskResult deployment = new PublishClient(at.node().portal(), token).publish(guid, files);
            if (!deployment.succeeded()) throw new Refused(deployment.error());
        } catch (AssertionError refusedByServer) {
            throw new Refused(refusedByServer.getMessage());
        }
    }

    String changeAudience(Gateway at) throws Exception {
        App app = pick.any(model.appsAt(at));
        return changeAudience(at, app, pick.any(model.accountsAt(at), it -> it != app.owner()));
    }

    String changeAudience(Gateway at, App app, Account user) throws Exception {
        boolean granted = !app.viewer(user).isGrantedAt(at);
        List<String> viewers = model.accountsAt(at).stream()
                .filter(it -> it == user ? granted : app.viewer(it).isGrantedAt(at))
                .map(it -> it.name)
                .toList();
        var response =
                at.withAdminPassword("POST", "published/" + app.guid() + "/permissions", Map.of("users", viewers));
        response.requireChange(granted);
        app.viewer(user).set(at, granted);
        return (granted ? "opened " : "closed ") + app.id() + " to " + user;
    }

    String deleteApp(Gateway at) throws Exception {
        return deleteApp(at, pick.any(model.appsAt(at)));
    }

    String deleteApp(Gateway at, App app) throws Exception {
        at.withAdminPassword("DELETE", "published/" + app.guid(), Map.of()).requireRevoked();
        app.exists().set(at, false);
        return "deleted " + app.id();
    }
}
