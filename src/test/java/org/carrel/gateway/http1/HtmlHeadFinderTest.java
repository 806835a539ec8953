package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HtmlHeadFinderTest {
    private static int behind(String page) {
        return HtmlHeadFinder.insertionIndex(page.getBytes(ISO_8859_1), page.length());
    }

    @Test
    void the_insertion_point_is_after_the_first_head_tag() {
        assertThat(behind("<html><head><title>")).isEqualTo(12);
        assertThat(behind("<HTML><HEAD lang=\"a>b\" >\n<title>")).isEqualTo(24);
    }

    @Test
    void skips_comments_and_other_tags() {
        assertThat(behind("<!-- <head> --><header><head>")).isEqualTo(29);
    }

    @Test
    void finds_no_insertion_point_after_the_body_has_started() {
        assertThat(behind("<html><body><head>")).isEqualTo(HtmlHeadFinder.NONE);
    }

    @Test
    void a_truncated_page_is_undecided() {
        for (String cut : new String[] {"", "<", "<hea", "<head", "<head a=\"", "<!-- <head>", "<html>"})
            assertThat(behind(cut)).as(cut).isEqualTo(HtmlHeadFinder.UNDECIDED);
    }
}
