package org.carrel.e2e;

import com.microsoft.playwright.Page;

/// Signs a user in to the portal in a browser.
public final class PortalSignInSteps {
    private PortalSignInSteps() {}

    /// Signs in from `/sign-in`. The portal's `/` shows the same form, but starting there would make the wait for
    /// `/` return immediately.
    static void signIn(Page page, RunningCarrel carrel, String user) {
        page.navigate(carrel.portal() + "/sign-in");
        submit(page, user);
        page.waitForURL(carrel.portal() + "/");
    }

    /// Signs out with the user menu.
    static void signOut(Page page) {
        page.locator("summary.user").press("Enter");
        page.locator(".leave").press("Enter");
    }

    /// Submits the sign-in form that the page shows.
    public static void submit(Page page, String user) {
        page.fill("input[name=user]", user);
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
    }
}
