package org.morphogen.gateway.dashboard;

import com.google.common.base.Splitter;
import com.google.common.html.HtmlEscapers;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A piece of markup. Whatever else is put into it is escaped, so the words of a party or a token stay text. */
final class Html {
    static final Html NONE = new Html("");

    private final String markup;

    private Html(String markup) {
        this.markup = markup;
    }

    /** Puts the values in place of each {@code {}}. The template must be the gateway's own text. */
    static Html of(String template, Object... values) {
        List<String> parts = Splitter.on("{}").limit(values.length + 1).splitToList(template);
        StringBuilder markup = new StringBuilder(parts.getFirst());
        for (int i = 0; i < values.length; i++) {
            markup.append(markupOf(values[i])).append(parts.get(i + 1));
        }
        return new Html(markup.toString());
    }

    static <T> Html each(List<T> items, Function<T, Html> render) {
        return new Html(items.stream().map(render).map(Html::markup).collect(Collectors.joining("\n")));
    }

    private static String markupOf(Object value) {
        return value instanceof Html html
                ? html.markup
                : HtmlEscapers.htmlEscaper().escape(value.toString());
    }

    Html onlyIf(boolean isShown) {
        return isShown ? this : NONE;
    }

    String markup() {
        return markup;
    }
}
