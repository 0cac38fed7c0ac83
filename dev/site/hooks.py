"""Adapts the pages to MkDocs while it builds the site, so that their files can stay in the Markdown that GitHub and editors show."""

import logging
import os
import re
from typing import Any

LOG = logging.getLogger("mkdocs.hooks")
LINK = re.compile(r"\[([^\]]+)\]\((\.\./[^)#]+)[^)]*\)")
LIST_ITEM = re.compile(r"(\*|\d+\.) ")


def on_page_markdown(markdown: str, page: Any, config: Any, **_: Any) -> str:
    return indent_lists(name_outside_files(markdown, page.file.abs_src_path, config["docs_dir"]))


def name_outside_files(markdown: str, page: str, docs: str) -> str:
    """The site holds only the folder of the manual, so a link that leaves it becomes its text and the file's path in the sources."""

    def replace(link: re.Match[str]) -> str:
        target = os.path.normpath(os.path.join(os.path.dirname(page), link[2]))
        if os.path.commonpath([target, docs]) == docs:
            return link[0]
        if not os.path.exists(target):
            LOG.warning("%s links to %s, which does not exist", page, link[2])
        path = os.path.relpath(target, os.path.dirname(docs))
        return f"`{path}`" if link[1].strip("`") == path else f"{link[1]} (`{path}`)"

    return LINK.sub(replace, markdown)


def indent_lists(markdown: str) -> str:
    """GitHub aligns the further lines of a list's item with its text. MkDocs needs four spaces, and a blank line before an item that follows a block."""
    lines: list[str] = []
    width = 0  # of the present item's marker; 0 outside a list
    in_code = has_blocks = False
    for line in markdown.split("\n"):
        item = None if in_code else LIST_ITEM.match(line)
        if item:
            lines += [""] if has_blocks else []
            width, has_blocks = item.end(), False
        elif width and line.startswith(" " * width):
            has_blocks = has_blocks or not lines[-1] or line.lstrip().startswith("```")
            line = "    " + line[width:]
        elif line:
            width, has_blocks = 0, False
            in_code = in_code != line.startswith("```")
        lines.append(line)
    return "\n".join(lines)
