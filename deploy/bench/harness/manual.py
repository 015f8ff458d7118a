"""Generates the manual's tables from the published results."""

import re
from collections.abc import Mapping
from pathlib import Path

from harness.builds import CHECKOUT
from harness.processes import BenchmarkError
from harness.results import Result

PUBLISHED = CHECKOUT / "docs/reference/benchmarks/results.json"
BLOCK = re.compile(r"^(<!-- results: (\S+) -->\n).*?^(<!-- end of results -->)", re.MULTILINE | re.DOTALL)


def pages() -> list[Path]:
    return [CHECKOUT / "README.md", *sorted((CHECKOUT / "docs").rglob("*.md"))]


def outdated_pages(files: list[Path], results: Mapping[str, Result]) -> dict[Path, str]:
    """Returns the new text of each page whose tables differ from the results. Every result must be on a page."""
    texts = {page: page.read_text() for page in files}
    shown = {block[2] for text in texts.values() for block in BLOCK.finditer(text)}
    if unknown := sorted(shown - set(results)):
        raise BenchmarkError(f"the manual shows {', '.join(unknown)}, which has no result. Publish one, or remove the section.")
    if unused := sorted(set(results) - shown):
        raise BenchmarkError(f"no page shows {', '.join(unused)}. Add the lines <!-- results: {unused[0]} --> and <!-- end of results --> to a page.")
    updated = {page: BLOCK.sub(lambda block: f"{block[1]}\n{results[block[2]].markdown()}\n\n{block[3]}", text) for page, text in texts.items()}
    return {page: text for page, text in updated.items() if text != texts[page]}
