"""Runs moto's server with one addition: the filter `client-token` of DescribeInstances.

EC2 documents this filter. moto stores and returns each token, but cannot filter by it.
"""
from fnmatch import fnmatchcase

from moto import server
from moto.ec2 import utils

passes_other_filters = utils.passes_filter_dict


def passes_filters(instance, filters):
    others = dict(filters)
    patterns = others.pop("client-token", ["*"])
    has_token = any(fnmatchcase(instance.client_token, pattern) for pattern in patterns)
    return has_token and passes_other_filters(instance, others)


utils.passes_filter_dict = passes_filters
server.main()
