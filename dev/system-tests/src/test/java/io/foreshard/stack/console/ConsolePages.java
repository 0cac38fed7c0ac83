package io.foreshard.stack.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;

/** Finds and uses the parts of the console by their roles and labels, as a person does. */
final class ConsolePages {

    private ConsolePages() {}

    static Locator card(Page page, String title) {
        return page.getByRole(
                AriaRole.REGION, new Page.GetByRoleOptions().setName(title).setExact(true));
    }

    static Locator button(Page page, String name) {
        return page.getByRole(
                        AriaRole.BUTTON,
                        new Page.GetByRoleOptions().setName(name).setExact(true))
                .first();
    }

    static void follow(Page page, String link) {
        page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(link).setExact(true))
                .first()
                .click();
    }

    static void search(Page page, String customer) {
        page.getByLabel("Find a customer").fill(customer);
        page.getByLabel("Find a customer").press("Enter");
    }

    static void act(Page page, String button, String reason) {
        button(page, button).click();
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        assertThat(dialog).isVisible();
        if (dialog.getByLabel("Your name").count() > 0) {
            dialog.getByLabel("Your name").fill("Ana");
        }
        dialog.getByLabel("Reason").fill(reason);
        dialog.locator("[type=submit]").click();
        assertThat(dialog).isHidden();
    }
}
