"""Loads the settings files that `--config` turns off, as part of the configuration (JupyterDriver, ADR 147)."""

import os
from typing import Any

# Carrel's values of these settings win over all files.
REQUIRED_SETTINGS = {
    "allow_password_change",
    "allow_remote_access",
    "allow_root",
    "base_url",
    "hashed_password",
    "password",
    "sock",
    "sock_mode",
    "token",
    "transport",
}
# Carrel's values of these settings apply only if no file sets them.
OPTIONAL_SETTINGS = {
    "always_delete_dir",
    "autodetect",
    "delete_to_trash",
    "enable_prometheus_metrics",
    "notebook_dir",
    "quit_button",
    "root_dir",
}
ROOT_SETTINGS = {"notebook_dir", "root_dir"}
# Files from another server often change these defaults, which the socket and the gateway rely on.
SERVER_DEFAULTS = {
    "allow_credentials": False,
    "certfile": "",
    "client_ca": "",
    "file_to_run": "",
    "keyfile": "",
    "port": 8888,
    "ssl_options": {},
}


def use_settings_files(application: Any, carrel: Any, server_section: str) -> None:
    """Does nothing without `sessions.editor-settings`. The argument `carrel` has all of Carrel's settings."""
    if os.environ.get("CARREL_EDITOR_SETTINGS") != "1":
        return
    required = required_settings(carrel, server_section)
    optional = {
        (section, name): values.pop(name)
        for section, values in carrel.items()
        for name in OPTIONAL_SETTINGS & set(values)
    }
    tornado = carrel[server_section].pop("tornado_settings", {})
    if not isinstance(tornado, dict):
        tornado = tornado.get_value({})
    load_settings_files(application)
    initialize = application.init_configurables

    # Extensions load more files later, such as jupyter_lab_config.py. This method is the first that runs after them.
    def initialize_with_carrels_settings() -> None:
        last = type(carrel)()
        for (section, name), value in optional.items():
            if (ROOT_SETTINGS if name in ROOT_SETTINGS else {name}).isdisjoint(application.config[section]):
                last[section][name] = value
        for (section, name), value in required.items():
            if name not in application.cli_config[section]:
                last[section][name] = value
        others = application.tornado_settings
        headers = {**others.get("headers", {}), **tornado.get("headers", {})}
        last[server_section].tornado_settings = {**others, **tornado, "headers": headers}
        application.update_config(last)
        initialize()

    application.init_configurables = initialize_with_carrels_settings


def required_settings(carrel: Any, server_section: str) -> Any:
    """Returns the values by their section and name."""
    required = {(server_section, name): value for name, value in SERVER_DEFAULTS.items()}
    for section, values in carrel.items():
        required.update({(section, name): values[name] for name in REQUIRED_SETTINGS & set(values)})
    has_provider = "PasswordIdentityProvider" in carrel
    required["PasswordIdentityProvider" if has_provider else server_section, "password_required"] = False
    if has_provider:
        required["PasswordIdentityProvider", "token"] = carrel.IdentityProvider.token
    return required


def load_settings_files(application: Any) -> None:
    """Uses Jupyter's own order, but skips a file with an invalid value, for which Jupyter would exit."""
    from traitlets.config.loader import ConfigFileNotFound, JSONFileConfigLoader, PyFileConfigLoader

    home = os.path.expanduser("~/")
    for directory in reversed(application.config_file_paths):
        if os.environ.get("CARREL_SAFE_START") == "1" and directory.startswith(home):
            continue
        for loader, suffix in ((PyFileConfigLoader, ".py"), (JSONFileConfigLoader, ".json")):
            name = application.config_file_name + suffix
            try:
                application.update_config(loader(name, path=directory).load_config())
            except ConfigFileNotFound:
                pass
            except Exception as error:
                application.log.error("Ignored the settings file %s: %r", os.path.join(directory, name), error)
