"""Makes a site of the manual, whose pages are written for GitHub and for the tarball.

The navigation comes from the manual's index, and the list of Javadoc from javadoc.md. Each example project becomes a page.
"""

import json
import os
import posixpath
import re
from collections import Counter
from importlib.metadata import distribution
from pathlib import Path
from zipfile import ZipFile

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File

DOCS = Path(__file__).resolve().parent.parent / "docs"
EXAMPLES = DOCS.parent / "examples"
VERSION = os.environ["QUOIN_VERSION"]
JAVADOC_JARS = Path(os.environ["QUOIN_JAVADOC_JARS"])

LINK = re.compile(r"\[([^]]+)]\(([^)]+)\)")
LINK_TARGET = re.compile(r"(?<=]\()([^)#\s:]+)(#[^)]*)?(?=\))")
JAVADOC_ROW = re.compile(r"^\| `dev\.quoin:([\w.-]+)`", re.MULTILINE)

# The files of an example that its page shows. Others are left from running it.
LANGUAGES = {
    ".bnd": "properties", ".bndrun": "properties", ".cfg": "properties", ".java": "java", ".properties": "properties",
    ".txt": "text", ".xml": "xml", ".yaml": "yaml",
}


def on_config(config):
    config.site_name = f"Quoin {VERSION}"
    config.nav = navigation() + [{"Examples": [{project.name: example_page(project)} for project in projects()]}]


def on_files(files, config):
    for project in projects():
        files.append(File.generated(config, example_page(project), content=example_text(project)))


def on_page_markdown(markdown, page, config, **_):
    name = page.file.src_uri
    config.mdx_configs["toc"]["slugify"] = GitHubAnchors()
    if name.startswith("examples/"):
        # A search shows the pages of the manual first.
        page.meta["search"] = {"boost": 0.5}
    if name == "javadoc.md":
        markdown = JAVADOC_ROW.sub(r'| <a href="javadoc/\1/index.html">`dev.quoin:\1`</a>', markdown)
    source = EXAMPLES / Path(name).stem if name.startswith("examples/") else (DOCS / name).parent
    return LINK_TARGET.sub(lambda link: link_on_site(link, source, name), markdown)


def on_page_content(html, **_):
    """Removes the backslash that GitHub needs before a bar in a table's code, and does not show."""
    return re.sub(r"<td\b.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)


def on_post_build(config):
    site = Path(config.site_dir)
    for artifact in JAVADOC_ROW.findall(read(DOCS / "javadoc.md")):
        unpack_javadoc(artifact, site / "javadoc" / artifact)
    write_search_worker(site)
    (site / "assets/LICENSE").write_text(distribution("mkdocs-material").read_text("licenses/LICENSE"), encoding="utf-8")


def read(file):
    return file.read_text(encoding="utf-8")


def navigation():
    """Each heading of the index is a section. A table row that begins with a link is a page, and any other row is a group of pages."""
    sections = [{"Overview": "README.md"}]
    for section in read(DOCS / "README.md").split("\n## ")[1:]:
        title, *lines = section.splitlines()
        entries = []
        for row in (line for line in lines if line.startswith("|") and LINK.search(line)):
            pages = [{text.replace("`", ""): target} for text, target in LINK.findall(row)]
            first_cell = row.strip("| ").split("|")[0].strip()
            entries += pages if LINK.search(first_cell) else [{first_cell: pages}]
        sections.append({title: entries})
    return sections


def anchor(heading):
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


class GitHubAnchors:
    """Names the headings of one page as GitHub does, because errors and alerts print those anchors."""

    def __init__(self):
        self.seen = Counter()

    def __call__(self, heading, _separator):
        name = anchor(heading)
        earlier = self.seen[name]
        self.seen[name] += 1
        return f"{name}-{earlier}" if earlier else name


def projects():
    return sorted(path for path in EXAMPLES.iterdir() if path.is_dir())


def sources(project):
    """The paths of a project's files, those of each directory before those below it."""
    files = (file.relative_to(project) for file in project.rglob("*") if file.is_file() and file.suffix in LANGUAGES)
    return sorted((file for file in files if "target" not in file.parts), key=lambda file: (file.parent.parts, file.name))


def example_page(project):
    return f"examples/{project.name}.md"


def example_text(project):
    readme = project / "README.md"
    parts = [
        read(readme) if readme.exists() else f"# {project.name}",
        f"## Files\n\nThe tarball has these files in `examples/{project.name}/`.",
    ]
    for file in sources(project):
        parts.append(f"### `{file.as_posix()}`\n\n````{LANGUAGES[file.suffix]}\n{read(project / file).rstrip()}\n````")
    return "\n\n".join(parts)


def link_on_site(link, source, page):
    """Leads a link from the directory source to its page on the site. MkDocs reports a link that has none."""
    target, fragment = (source / link[1]).resolve(), link[2] or ""
    if target.is_relative_to(DOCS):
        destination = target.relative_to(DOCS).as_posix()
    elif EXAMPLES in target.parents and target.exists():
        project = EXAMPLES / target.relative_to(EXAMPLES).parts[0]
        destination = example_page(project)
        if target not in (project, project / "README.md"):
            inside = target.relative_to(project)
            first = next((file for file in sources(project) if file.is_relative_to(inside)), inside)
            fragment = "#" + anchor(first.as_posix())
    else:
        return link[0]
    return posixpath.relpath(destination, posixpath.dirname(page) or ".") + fragment


def unpack_javadoc(artifact, directory):
    name = f"{artifact}-{VERSION}-javadoc.jar"
    jar = next(JAVADOC_JARS.rglob(name), None)
    if jar is None:
        raise PluginError(f"javadoc.md lists {artifact}, but there is no {name} below {JAVADOC_JARS}")
    with ZipFile(jar) as archive:
        archive.extractall(directory)
    # The style sheet imports this file, which the Javadoc jars lack.
    (directory / "resource-files/fonts").mkdir(parents=True, exist_ok=True)
    (directory / "resource-files/fonts/dejavu.css").touch()


def write_search_worker(site):
    """Gives theme/assets/iframe-worker.js the source of the search's worker."""
    (worker,) = site.glob("assets/javascripts/workers/search.*.js")
    (site / "assets/search-source.js").write_text(f"const searchSource = {json.dumps(read(worker))};\n", encoding="utf-8")
