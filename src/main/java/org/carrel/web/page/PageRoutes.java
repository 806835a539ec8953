package org.carrel.web.page;

import java.io.IOException;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;

/// Creates the routes of portal pages and forms, each with its access rule.
public final class PageRoutes {
    private PageRoutes() {}

    /// Handles a request from a signed-in user.
    @FunctionalInterface
    public interface UserHandler extends Handler {
        Answer answer(Request request, Principal principal) throws IOException, InterruptedException;

        @Override
        default Answer answer(Request request) throws IOException, InterruptedException {
            return answer(request, request.principal().orElseThrow());
        }
    }

    public static Row publicPage(String pattern, Handler handler) {
        return new Row(Routes.READ, pattern, AccessRule.ANYONE, handler);
    }

    public static Row publicForm(String pattern, Handler handler) {
        return new Row("POST", pattern, AccessRule.ANYONE, handler);
    }

    public static Row page(String pattern, AccessRule rule, UserHandler handler) {
        return new Row(Routes.READ, pattern, rule, handler);
    }

    static Row form(String pattern, AccessRule rule, UserHandler handler) {
        return new Row("POST", pattern, rule, handler);
    }
}
