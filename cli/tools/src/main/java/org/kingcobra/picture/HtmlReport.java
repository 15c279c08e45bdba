package org.kingcobra.picture;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One HTML page of key figures, pictures and tables. It loads nothing and runs no script. */
public final class HtmlReport {
    private static final int ROWS_MAX = 200;
    private static final int NAMES_MAX = 6;
    private static final Pattern KEY = Pattern.compile("[0-9a-f]{64}");
    private static final String STYLE = """
            *{box-sizing:border-box}
            body{margin:0;background:#f1f4f8;color:#1f2937;font:15px/1.45 system-ui,'Segoe UI',Helvetica,Arial,sans-serif}
            header{background:#14263f;color:#fff}header>div,main{max-width:1168px;margin:auto;padding:24px}
            h1{margin:8px 0 0;font-size:30px}h2{margin:0;font-size:18px}
            p{margin:4px 0 0;color:#64707f;font-size:13px;overflow-wrap:anywhere}
            header p,header dt{color:#aebfd6;font-size:14px}header dd{font-size:26px}header dl{gap:12px 48px}
            main{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(460px,100%),1fr));gap:20px}
            figure,section{margin:0;background:#fff;border-radius:12px;box-shadow:0 1px 3px #14263f22;break-inside:avoid}
            figure:first-child{grid-column:1/-1;overflow-x:auto}figure:first-child svg{min-width:800px}
            svg{display:block;width:100%}section{padding:20px 24px}
            dl{display:flex;flex-wrap:wrap;gap:10px 28px;margin:16px 0 0}dt{color:#64707f;font-size:12px}
            dd{margin:0;font-size:18px;font-weight:600;overflow-wrap:anywhere}
            .rows{max-height:300px;overflow:auto;margin-top:12px}
            table{width:100%;border-collapse:collapse;font-size:13px;font-variant-numeric:tabular-nums}
            th{position:sticky;top:0;background:#fff;color:#64707f;font-weight:500}
            th,td{padding:6px 8px;text-align:left;border-bottom:1px solid #e5e9ee}tr:hover td{background:#f6f8fb}
            td:first-child{white-space:nowrap}.number{text-align:right}@media print{.rows{max-height:none}}
            """;

    /** Figures by label, and a table. A value is a number, a string or a list of strings. */
    public record Section(
            String title, String note, Map<String, ?> figures, List<String> columns, List<? extends List<?>> rows) {
        public boolean isNumeric(int column) {
            return !rows.isEmpty() && rows.getFirst().get(column) instanceof Number;
        }
    }

    private HtmlReport() {}

    /**
     * The page. All text is escaped.
     *
     * @param sections the first one is the page's header
     * @param pictures SVG documents of this package; the first one gets the full width
     */
    public static String html(List<Section> sections, Collection<String> pictures) {
        return page(sections, pictures, STYLE);
    }

    /** As {@link #html}, but every picture and table has the full width, and tables show all their rows. */
    public static String singleColumn(List<Section> sections, Collection<String> pictures) {
        return page(sections, pictures, STYLE + "main{grid-template-columns:100%}.rows{max-height:none}");
    }

    private static String page(List<Section> sections, Collection<String> pictures, String style) {
        Section head = sections.getFirst();
        StringBuilder page = new StringBuilder("""
                <!DOCTYPE html>
                <html lang='en'><head><meta charset='utf-8'/><meta name='viewport' content='width=device-width'/>
                <meta http-equiv='Content-Security-Policy' content="default-src 'none'; style-src 'unsafe-inline'"/>
                """);
        page.append(Svg.fill("<title>%s: %s</title><style>", head.title, head.note))
                .append(style);
        page.append(Svg.fill("</style></head><body><header><div><h1>%s</h1>", head.title));
        appendBody(page, head);
        page.append("</div></header><main>\n");
        pictures.forEach(picture -> page.append("<figure>").append(picture).append("</figure>\n"));
        for (Section section : sections.subList(1, sections.size())) {
            page.append(Svg.fill("<section><h2>%s</h2>", section.title));
            appendBody(page, section);
            page.append("</section>\n");
        }
        return page.append("</main></body></html>\n").toString();
    }

    private static void appendBody(StringBuilder page, Section section) {
        page.append(Svg.fill("<p>%s</p><dl>", section.note));
        section.figures.forEach(
                (label, value) -> page.append(Svg.fill("<div><dt>%s</dt><dd>%s</dd></div>", label, cell(value))));
        page.append("</dl>\n");
        if (!section.rows.isEmpty()) {
            page.append("<div class='rows'><table>");
            appendRow(page, section, "<th class='%s'>%s</th>", section.columns);
            section.rows.stream()
                    .limit(ROWS_MAX)
                    .forEach(row -> appendRow(page, section, "<td class='%s'>%s</td>", row));
            page.append("</table></div>");
        }
        if (section.rows.size() > ROWS_MAX) {
            page.append(Svg.fill("<p>The first %s of %s rows.</p>", ROWS_MAX, cell(section.rows.size())));
        }
    }

    private static void appendRow(StringBuilder page, Section section, String template, List<?> row) {
        page.append("<tr>");
        for (int i = 0; i < row.size(); i++) {
            page.append(Svg.fill(template, section.isNumeric(i) ? "number" : "", cell(row.get(i))));
        }
        page.append("</tr>\n");
    }

    /** A value for display, not yet escaped: digits are grouped, and long lists and public keys are shortened. */
    public static String cell(Object value) {
        if (value instanceof List<?> list) {
            String names = list.stream().limit(NAMES_MAX).map(HtmlReport::cell).collect(Collectors.joining(", "));
            return list.isEmpty()
                    ? "none"
                    : list.size() > NAMES_MAX ? names + " and " + cell(list.size() - NAMES_MAX) + " more" : names;
        }
        String text = value.toString();
        if (value instanceof Number) {
            BigDecimal number = new BigDecimal(text);
            return String.format(Locale.ROOT, "%,." + Math.max(0, number.scale()) + "f", number);
        }
        return KEY.matcher(text).matches() ? text.substring(0, 12) : text;
    }
}
