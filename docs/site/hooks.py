"""Adapts the repository's Markdown files to MkDocs 1.4 or later.

The pages are also read in the repository, so they link to sources, folders and READMEs outside docs/.
MkDocs accepts only links within one folder. This hook therefore copies everything that README.md reaches by links into a
staging folder, and rewrites the links. A linked Java file or folder becomes a page that the search ignores.
"""
import logging
import os
import posixpath
import re
import shutil
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
STAGE = ROOT / "target/site-pages"
GENERATED = ROOT / "target/site-generated"  # docs/site/build puts the Javadoc and Mermaid here.

CODE_OR_LINK = re.compile(r"^ *```.*?^ *```|`[^`\n]*`|(?<=\]\()(?![a-z]+:)(?P<path>[^)#\s]+)", re.M | re.S)
SERVED_UNCHANGED = {".png", ".svg", ".html", ".css", ".js", ".csv", ".json"}
UNSEARCHED = "---\nsearch:\n  exclude: true\n---\n"
SEARCH_BOOSTS = {"how-to/": 1.3, "internals/decisions/": 0.4, "repository/": 0.4, "internals/planted-bugs": 0.5}
log = logging.getLogger("mkdocs.hooks")


def staged_path(source):
    """Returns the place of a file or folder within the site. MkDocs would skip a name that begins with a dot."""
    if source.name == "README.md" and source.parent in (ROOT, DOCS):
        return Path("index.md" if source.parent == ROOT else "contents.md")
    path = source.relative_to(DOCS) if DOCS in source.parents else "repository" / source.relative_to(ROOT)
    path = Path(*(part.lstrip(".") for part in path.parts))
    if source.is_dir():
        return path / "index.md"
    return path if source.suffix in SERVED_UNCHANGED | {".md"} else path.with_name(path.name + ".md")


def markdown_of(source):
    title = f"{UNSEARCHED}# {source.name}\n\nIn the repository: `{source.relative_to(ROOT).as_posix()}`\n\n"
    if source.is_dir():
        return title + "".join(f"- `{child.name}`\n" for child in sorted(source.iterdir()) if child.name != "target")
    text = source.read_text(encoding="utf-8")
    if source.suffix != ".md":
        return f"{title}````{source.suffix[1:]}\n{text}\n````\n"
    return UNSEARCHED + text if source in (DOCS / "README.md", DOCS / "internals/README.md", ROOT / "CHANGELOG.md") else text


def stage(source, pending):
    """Writes one file to the staging folder, and appends the targets of its links to pending."""
    staged = STAGE / staged_path(source)

    def relink(match):
        if not match["path"]:
            return match[0]
        target = (source.parent / match["path"]).resolve()
        if not target.exists():
            log.warning("%s links to %s, which does not exist", source.relative_to(ROOT), match["path"])
            return match[0]
        if (target / "README.md").exists():
            target /= "README.md"
        pending.append(target)
        return Path(os.path.relpath(STAGE / staged_path(target), staged.parent)).as_posix()

    staged.parent.mkdir(parents=True, exist_ok=True)
    if source.suffix in SERVED_UNCHANGED:
        shutil.copyfile(source, staged)
    else:
        text = markdown_of(source)
        staged.write_text(CODE_OR_LINK.sub(relink, text) if source.suffix == ".md" else text, encoding="utf-8")


def sections(index):
    """Returns the sections of a staged index, with a page for each list item that begins with a link."""
    found = []
    section = pages = []
    for line in (STAGE / index).read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            section = pages = []
            found.append({line[3:]: section})
        elif line.startswith("### "):
            pages = []
            section.append({line[4:]: pages})
        elif item := re.match(r"(?:-|\d+\.) \[(.*?)]\((.*?)\)", line):
            path = posixpath.normpath(posixpath.join(posixpath.dirname(index), item[2]))
            pages.append({item[1].replace("`", ""): path})
    return found


def navigation():
    """Makes a tab of each section of docs/README.md, and one tab of all sections of docs/internals/README.md."""
    internals = "internals/README.md"
    return [
        {"Home": ["index.md", {"All pages": "contents.md"}]},
        *sections("contents.md"),
        {"Internals": [{"Overview": internals}, *sections(internals)]},
        *([{"Javadoc": "javadoc/index.html"}] if (STAGE / "javadoc").exists() else []),
    ]


def on_config(config):
    shutil.rmtree(STAGE, ignore_errors=True)
    if GENERATED.exists():
        shutil.copytree(GENERATED, STAGE)
    pending, done = [ROOT / "README.md", *DOCS.glob("site/*.css"), *DOCS.glob("site/*.js")], set()
    while pending:
        source = pending.pop()
        if source not in done:
            done.add(source)
            stage(source, pending)
    config["docs_dir"] = str(STAGE)
    config["nav"] = navigation()
    # Older versions would reject these options in mkdocs.yml.
    if "validation" in config:
        config["validation"]["links"]["anchors"] = logging.WARNING
        config["validation"]["nav"]["omitted_files"] = logging.DEBUG
    search = config["plugins"].get("material/search")
    if search and "fields" in search.config:
        # With the default of 1,000, one common word in a heading outranks a section that contains the whole query.
        search.config["fields"]["title"] = {"boost": 5}
    return config


def on_serve(server, **_):
    """Each build rewrites the staging folder, which must not trigger the next build."""
    server.unwatch(str(STAGE))
    return server


def on_page_markdown(markdown, page, **_):
    """Ranks guides above the pages for contributors."""
    for prefix, boost in SEARCH_BOOSTS.items():
        if page.url.startswith(prefix):
            page.meta.setdefault("search", {})["boost"] = boost
    return markdown


def on_page_content(html, page, **_):
    """Mermaid is large, so only pages with a diagram load it."""
    if 'class="diagram"' not in html:
        return html
    if not (STAGE / "mermaid.min.js").exists():
        # This markup selects the theme's own renderer, which downloads Mermaid in the reader's browser.
        return re.sub(r'(?s)<div class="diagram">(.*?)</div>', r'<pre class="mermaid"><code>\1</code></pre>', html)
    top = "../" * page.url.count("/")
    return html + "".join(f'<script defer src="{top}{path}"></script>' for path in ("mermaid.min.js", "site/diagrams.js"))
