"""Refuses to open files that would exhaust the session's memory, as part of the configuration (JupyterDriver)."""

import glob
import importlib
import os
import re
from typing import Any

MEBIBYTE = 1024 * 1024
# The server holds a file's bytes, and the response in several stages. One of these copies is a margin.
COPIES_BESIDES_TEXT = 5
UNESCAPED_BYTES = b"\t\n\r" + bytes(range(32, 128))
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


def memory_to_open(path: str, size: int, is_text: bool, enough: float) -> int:
    """Python stores all characters at the width of the widest (PEP 393), and JSON escapes all that are not ASCII.

    A file is not read if its size alone needs more than `enough`.
    """
    needed, width = size * COPIES_BESIDES_TEXT, 1
    if is_text and needed < enough:
        with open(path, "rb") as file:
            for chunk in iter(lambda: file.read(MEBIBYTE), b""):
                escaped = chunk.translate(None, UNESCAPED_BYTES)
                needed += len(escaped) * 2 * COPIES_BESIDES_TEXT
                if re.search(rb"[\xf0-\xf4]", escaped) or b"\\ud8" in chunk:
                    width = 4
                elif re.search(rb"[\xc4-\xef]", escaped) or b"\\u" in chunk:
                    width = max(width, 2)
    return needed + size * width


def refuse_large_files(package: str, limit_bytes: int) -> None:
    """Guards the methods that read a whole file. Downloads are streamed, so they do not use these methods."""
    from tornado.web import HTTPError

    def guard(read: Any) -> Any:
        def read_if_it_fits(manager: Any, os_path: str, *arguments: Any, **options: Any) -> Any:
            size = os.path.getsize(os_path) if os.path.isfile(os_path) else 0
            # The format "byte" is used only to compute a hash, for example after a save.
            if not size or "byte" in arguments:
                needed = size
            else:
                needed = memory_to_open(os_path, size, "base64" not in arguments, limit_bytes)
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
