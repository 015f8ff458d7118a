"""Finds the builds of Stator that a run measures, and gives them the same conditions."""

import fcntl
import hashlib
import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from harness.processes import BenchmarkError, output_of, progress

CHECKOUT = Path(__file__).resolve().parents[3]
AOT_CACHE = "stator.aot"


class Build(NamedTuple):
    launcher: Path
    home: Path  # has lib and the AOT cache
    release: str

    @property
    def has_aot_cache(self) -> bool:
        return (self.home / AOT_CACHE).exists()


def find_build(path: Path) -> Build:
    """Accepts a checkout, an installation, or the launcher of either. The launcher of a checkout builds what is missing."""
    launcher = next((each.resolve() for each in (path, path / "bin/stator", path / "deploy/bin/stator") if each.is_file()), None)
    if not launcher:
        raise BenchmarkError(f"{path} has no bin/stator. Name a checkout or an installation; .ci/build-last-release builds the last release.")
    root = launcher.parents[1]
    version = subprocess.run([launcher, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()[0]
    return Build(launcher, root if (root / "lib").is_dir() else root / "target/stator", version)


def with_aot_cache(build: Build) -> Build:
    """Trains a copy of a build that has no AOT cache. The copy is reused until the build changes."""
    if build.has_aot_cache:
        return build
    copies = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "stator/bench")
    copy = copies / hashlib.sha256(bytes(build.home)).hexdigest()[:12]
    files = [build.launcher, *sorted((build.home / "lib").iterdir())]
    contents = "".join(f"{file} {file.stat().st_size} {file.stat().st_mtime_ns}\n" for file in files)
    stamp = copy / "trained-from"
    copies.mkdir(parents=True, exist_ok=True)
    with copy.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != contents:
            progress(f"Training an AOT cache for {build.home} in {copy}, which takes a minute or more")
            shutil.rmtree(copy, ignore_errors=True)
            shutil.copytree(build.launcher.parent, copy / "bin")
            shutil.copytree(build.home, copy, dirs_exist_ok=True)
            output_of(copy / "bin/stator", "train", STATOR_JAVA_OPTS="")
            stamp.write_text(contents)
    return Build(copy / "bin/stator", copy, build.release)
