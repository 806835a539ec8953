"""Compresses JupyterLab's settings, as part of the configuration (JupyterDriver).

Every page loads these 140 kB, and the gateway leaves them alone because they are dynamic. Tornado's
`compress_response` would also compress the scripts, which the gateway could then not share (ADR 101).
"""


def compress_settings(tornado_settings: dict) -> None:
    from tornado.httputil import HTTPServerRequest
    from tornado.web import GZipContentEncoding, OutputTransform

    def transform(request: HTTPServerRequest) -> OutputTransform:
        return GZipContentEncoding(request) if "/lab/api/settings" in request.path else OutputTransform(request)

    tornado_settings.update({"transforms": [transform]})
