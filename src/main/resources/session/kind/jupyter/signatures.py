"""Keeps notebooks usable without the database of signatures, as part of the configuration (JupyterDriver)."""

import sqlite3
import sys
from typing import Any


def tolerate_unusable_signatures() -> None:
    """Opening and saving both use that database, which can be locked on NFS or be on a full disk.

    The session then continues with an empty one in memory, so earlier notebooks count as untrusted.
    """
    from nbformat.sign import SQLiteSignatureStore

    def guard(method: Any) -> Any:
        def call_or_use_memory(store: Any, *arguments: Any) -> Any:
            try:
                return method(store, *arguments)
            except sqlite3.DatabaseError as error:
                print("Keeping the signatures of notebooks in memory:", error, file=sys.stderr)
                store.db.close()
                store.db = store._connect_db(":memory:")
                return method(store, *arguments)

        return call_or_use_memory

    for name in ("store_signature", "check_signature", "remove_signature"):
        setattr(SQLiteSignatureStore, name, guard(getattr(SQLiteSignatureStore, name)))
