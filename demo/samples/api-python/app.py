"""Predicts the minutes until Old Faithful's next eruption, as in /wait?minutes=4."""

import json

from werkzeug.wrappers import Request, Response


@Request.application
def app(request: Request) -> Response:
    minutes = request.args.get("minutes", 3.0, type=float)
    return Response(json.dumps({"wait": round(33.47 + 10.73 * minutes)}), mimetype="application/json")
