package org.morphogen.gateway.dashboard;

import java.util.List;

/** The part of the dashboard that says what the settings mean: who sees what, who is trusted, and what is missing. */
final class SettingsSection {
    private static final Html LOCKED = Html.of("<p class=\"quiet\">These are at the dashboard’s secret URL.</p>");

    private SettingsSection() {}

    static Html of(List<Overview.Observer> observers, List<String> description) {
        return Html.of(
                """
                <section id="observers" data-live>
                <h2>Who sees what, with these settings</h2>
                <table>
                <thead><tr><th>Who</th><th>Sees</th><th>Does not see</th><th>To reveal less</th></tr></thead>
                <tbody>{}</tbody>
                </table>
                </section>
                <details>
                <summary>Trust and limits</summary>
                <div id="description" data-live>{}</div>
                </details>
                """, Html.each(observers, SettingsSection::row), description.isEmpty() ? LOCKED : list(description));
    }

    /** Honest contracts are named too, so these notes stand apart from the warnings. */
    static Html suspects(List<String> notes) {
        return Html.of(
                "<section id=\"suspects\" data-live>{}</section>",
                Html.of("<h2>Contracts that keep reading new state</h2>{}", list(notes))
                        .onlyIf(!notes.isEmpty()));
    }

    private static Html row(Overview.Observer observer) {
        return Html.of(
                "<tr><th scope=\"row\">{}<small>{}</small></th>{}{}{}</tr>",
                observer.role(),
                observer.name(),
                cell("Sees", observer.sees()),
                cell("Does not see", observer.hidden()),
                cell("To reveal less", observer.remedies()));
    }

    private static Html cell(String label, List<String> items) {
        return Html.of("<td data-label=\"{}\">{}</td>", label, list(items).onlyIf(!items.isEmpty()));
    }

    private static Html list(List<String> items) {
        return Html.of("<ul>{}</ul>", Html.each(items, item -> Html.of("<li>{}</li>", item)));
    }
}
