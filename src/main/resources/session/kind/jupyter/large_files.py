"""Refuses to open files that would exhaust the session's memory, as part of the configuration (JupyterDriver)."""

import glob
import importlib
import os
from typing import Any

MEBIBYTE = 1024 * 1024
# The server holds a file's bytes, its text, and the response in several stages.
COPIES_OF_OPEN_FILE = 5
# Users must be able to open an ordinary notebook even if the memory is nearly full.
ALWAYS_ALLOWED_SHARE = 0.05


def memory_of_tree(pid: str) -> int:
    """Returns the proportional set size of a process and its descendants in bytes. Source: proc(5)."""
    total = 0
    try:
        with open(f"/proc/{pid}/smaps_rollup") as sizes:
            total += sum(int(line.split()[1]) * 1024 for line in sizes if line.startswith("Pss:"))
        for path in glob.glob(f"/proc/{pid}/task/*/children"):
            with open(path) as children:
                total += sum(memory_of_tree(child) for child in children.read().split())
    except OSError:
        pass  # The process has just exited.
    return total


def refuse_large_files(package: str, limit_bytes: int) -> None:
    """Guards the methods that read a whole file. Downloads are streamed, so they do not use these methods."""
    from tornado.web import HTTPError

    def guard(read: Any) -> Any:
        def read_if_it_fits(manager: Any, os_path: str, *arguments: Any, **options: Any) -> Any:
            size = os.path.getsize(os_path) if os.path.isfile(os_path) else 0
            # The format "byte" is used only to compute a hash, for example after a save.
            needed = size if "byte" in arguments else size * COPIES_OF_OPEN_FILE
            if needed > limit_bytes * ALWAYS_ALLOWED_SHARE and needed + memory_of_tree("self") > limit_bytes:
                raise HTTPError(
                    400,
                    f"This file is too large to open. It has {size / MEBIBYTE:.0f} MiB, and would exceed the "
                    f"session's memory limit of {limit_bytes // MEBIBYTE} MiB. "
                    "Read it in parts from your code, download it, or shut down kernels to free memory.",
                )
            return read(manager, os_path, *arguments, **options)

        return read_if_it_fits

    if not limit_bytes:
        return
    module = importlib.import_module(package + ".services.contents.fileio")
    for mixin in (getattr(module, name, object) for name in ("FileManagerMixin", "AsyncFileManagerMixin")):
        for method in {"_read_file", "_read_notebook"} & set(vars(mixin)):
            setattr(mixin, method, guard(getattr(mixin, method)))
