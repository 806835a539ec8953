package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.domain.kind.ProxyRules;
import org.junit.jupiter.api.Test;

class JupyterPollsTest {
    @Test
    void saving_the_layout_of_any_tab_is_not_input_but_saving_a_notebook_is() {
        ProxyRules.Polls polls = new JupyterDriver().rules().polls().orElseThrow();
        assertThat(polls.includes("/lab/api/workspaces/default")).isTrue();
        assertThat(polls.includes("/lab/api/workspaces/auto-x")).isTrue();
        assertThat(polls.includes("/api/contents/thesis.ipynb")).isFalse();
    }
}
