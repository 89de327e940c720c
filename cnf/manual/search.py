"""MkDocs hook that makes the search work when the site is opened from a directory, and that adds keywords.

A page with a file: URL may neither fetch the index nor start a worker from a file, but it may load scripts. This hook
therefore writes both as scripts, which search.js passes to the theme.
"""

import json
import logging
import warnings
from pathlib import Path
from typing import Any

log = logging.getLogger("mkdocs.hooks.search")

# The section that answers a search for each word. The theme ranks such a tag above any heading.
KEYWORDS = {
    "features/singletons.html#failover-time": ["failover"],
    "features/floating-addresses.html": ["vip", "vrrp"],
    "operating/cluster.html#add-a-witness": ["witness"],
    "java/locks-and-maps.html#locks": ["lock"],
    "java/locks-and-maps.html#maps-and-counters": ["ttl"],
}

# The theme's search settings cause this warning in every build.
warnings.filterwarnings("ignore", "invalid escape sequence", DeprecationWarning)


def on_post_page(output: str, page: Any, config: Any) -> str:
    """Loads the script before the theme's own."""
    site = "../" * page.url.count("/")
    return output.replace("</head>", f'<script src="{site}search/search.js"></script></head>', 1)


def with_keywords(text: str) -> str:
    index = json.loads(text)
    sections = {section["location"]: section for section in index["docs"]}
    for location, words in KEYWORDS.items():
        if location in sections:
            sections[location]["tags"] = words
        else:
            log.warning("KEYWORDS in search.py names %s, which is not in the manual", location)
    return json.dumps(index)


def on_post_build(config: Any) -> None:
    site = Path(config.site_dir)
    index = with_keywords((site / "search/search_index.json").read_text(encoding="utf-8"))
    (site / "search/search_index.json").write_text(index, encoding="utf-8")
    (site / "search/search_index.js").write_text(f"var __index = {index};\n", encoding="utf-8")
    worker = next(site.glob("assets/javascripts/workers/search.*.js")).read_text(encoding="utf-8")
    script = Path(__file__).with_name("search.js").read_text(encoding="utf-8")
    definition = f"var searchWorkerSource = {json.dumps(worker)};\n"
    (site / "search/search.js").write_text(definition + script, encoding="utf-8")
