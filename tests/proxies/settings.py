"""The settings in which a real proxy and its preset are compared. Each says the same twice: in the proxy's words, and in ours."""
from dataclasses import dataclass, field
from typing import Literal

# The load: 400 requests, 50 ms apart, each on a connection of its own. They miss the instants at which a trouble begins or ends.
ARRIVALS_MS = range(1025, 21025, 50)
END_MS = 60_000
SERVICE_MS = 10


@dataclass(frozen=True)
class Backend:
    """From `since_ms` to `until_ms` it has its trouble, and otherwise it is well.

    dead: it refuses connections. hanging: it accepts requests and never answers. unreachable: nothing answers a SYN.
    failing: it answers 500. The last two last for the whole run.
    """
    trouble: Literal["", "dead", "hanging", "unreachable", "failing"] = ""
    since_ms: int = 0
    until_ms: int = END_MS
    service_ms: int = SERVICE_MS
    workers: int = 1000  # when all are busy it is full, and answers 503


@dataclass(frozen=True)
class Setting:
    name: str
    backends: list[Backend]
    config: dict[str, object] = field(default_factory=dict)  # of the balancer, besides its preset
    servers: list[str] = field(default_factory=list)  # the real options of each server; the last counts for the rest
    balance: str = ""  # nginx: directives of the upstream block
    directives: str = ""  # nginx: of the location. HAProxy: of the listen section, with ";" between them
    slack: int = 0  # requests by which the counts may differ besides the usual margin
    why: str = ""  # the reason for that

    @property
    def proxy(self) -> str:
        return self.name.split("-")[0]

    def options_of(self, server: int) -> str:
        return self.servers[min(server, len(self.servers) - 1)] if self.servers else ""


WELL = Backend()
DEAD = Backend("dead")
DIES = Backend("dead", 4000, 12_000)
HANGS = Backend("hanging")
STALLS = Backend("hanging", 4000, 9000)
UNREACHABLE = Backend("unreachable")
FAILS = Backend("failing")
SLOW = Backend(service_ms=480)
FULL = Backend(service_ms=480, workers=1)

BACKUPS = ["web-3 priority=1", "web-4 priority=1"]
LEAST = {"policy": "least-request"}
REDISPATCH = {"redispatch": True}
CHECKED = {"check": "connect", "check_interval": "500ms"}
PHASE = "HAProxy spreads the first checks of its servers over an interval, and the preset begins all at once"
ORDER = "HAProxy puts a server that a retry has skipped at another place of the round, so new requests meet it more often"
LONGER = "a real request takes some milliseconds longer, so at times one more is in flight"

SETTINGS = [
    Setting("nginx-weights", [WELL] * 3, {"servers": ["web-1 weight=5"]}, ["weight=5", ""]),
    Setting("nginx-dead-server", [WELL, WELL, DIES]),
    Setting("nginx-dead-server-max-fails-3", [WELL, WELL, DIES], {"max_fails": 3, "fail_timeout": "2s"},
            ["max_fails=3 fail_timeout=2s"]),
    Setting("nginx-dead-server-max-fails-0", [WELL, WELL, DIES], {"max_fails": 0}, ["max_fails=0"]),
    Setting("nginx-dead-server-no-retries", [WELL, WELL, DIES], {"retry_on": "", "fail_timeout": "1s"}, ["fail_timeout=1s"],
            directives="proxy_next_upstream off;"),
    Setting("nginx-dead-heavy-server", [DIES, WELL, WELL], {"servers": ["web-1 weight=4"], "max_fails": 2, "fail_timeout": "3s"},
            ["weight=4 max_fails=2 fail_timeout=3s", "max_fails=2 fail_timeout=3s"]),
    Setting("nginx-two-tries", [WELL, DEAD, DEAD], {"attempts": 2, "max_fails": 0}, ["max_fails=0"],
            directives="proxy_next_upstream_tries 2;"),
    Setting("nginx-more-tries-than-servers", [DIES, DIES], {"attempts": 5, "max_fails": 0}, ["max_fails=0"],
            directives="proxy_next_upstream_tries 5;"),
    Setting("nginx-no-live-upstreams", [DIES] * 3),
    Setting("nginx-only-server", [DIES]),
    Setting("nginx-backups", [DIES, DIES, WELL, WELL], {"servers": BACKUPS}, ["", "", "backup"]),
    Setting("nginx-hanging-server", [WELL, HANGS, WELL], {"try_timeout": "3s", "fail_timeout": "4s"}, ["fail_timeout=4s"],
            directives="proxy_read_timeout 3s;"),
    Setting("nginx-stalling-server", [WELL, STALLS, WELL], {"try_timeout": "1s", "fail_timeout": "2s"}, ["fail_timeout=2s"],
            directives="proxy_read_timeout 1s;"),
    Setting("nginx-unreachable-server", [WELL, UNREACHABLE, WELL], {"try_timeout": "500ms", "connect_timeout": "2s"},
            directives="proxy_read_timeout 500ms; proxy_connect_timeout 2s;"),
    Setting("nginx-failing-server", [WELL, FAILS, WELL]),
    Setting("nginx-failing-server-retried", [WELL, FAILS, WELL], {"retry_on": "connect-failure,http-500"},
            directives="proxy_next_upstream error http_500;"),
    Setting("nginx-all-failing-retried", [FAILS] * 3, {"retry_on": "connect-failure,http-500"},
            directives="proxy_next_upstream error http_500;"),
    Setting("nginx-full-server-retried", [WELL, FULL, WELL], {"retry_on": "http-503", "max_fails": 0}, ["max_fails=0"],
            directives="proxy_next_upstream http_503;"),
    Setting("nginx-max-conns", [SLOW] * 3, {"max_per_host": 2}, ["max_conns=2"]),
    Setting("nginx-max-conns-backups", [SLOW, SLOW, WELL, WELL], {"max_per_host": 2, "servers": BACKUPS},
            ["max_conns=2", "max_conns=2", "max_conns=2 backup"]),
    Setting("nginx-least-conn", [WELL, SLOW, WELL], {**LEAST}, balance="least_conn;"),
    Setting("nginx-least-conn-weights", [SLOW] * 3, {**LEAST, "servers": ["web-1 weight=4"]}, ["weight=4", ""], "least_conn;"),

    Setting("haproxy-weights", [WELL] * 3, {"servers": ["web-1 weight=5"]}, ["weight 5", ""]),
    Setting("haproxy-dead-server", [WELL, WELL, DIES]),
    Setting("haproxy-dead-server-tcp", [WELL, WELL, DIES], {"mode": "connection"}, directives="mode tcp"),
    Setting("haproxy-dead-server-short-connect", [WELL, WELL, DIES], {"connect_timeout": "300ms", "attempts": 3},
            directives="timeout connect 300ms; retries 2"),
    Setting("haproxy-redispatch", [WELL, WELL, DIES], {**REDISPATCH}, directives="option redispatch"),
    Setting("haproxy-redispatch-two-dead", [WELL, DIES, DIES], {**REDISPATCH, "attempts": 2},
            directives="option redispatch; retries 1"),
    Setting("haproxy-check", [WELL, WELL, DIES], {**CHECKED}, ["check inter 500ms"], slack=10, why=PHASE),
    Setting("haproxy-check-redispatch", [WELL, WELL, DIES], {**CHECKED, **REDISPATCH}, ["check inter 500ms"],
            directives="option redispatch", slack=4, why=PHASE),
    Setting("haproxy-check-hanging-server", [WELL, STALLS, WELL], {**CHECKED, "check": "http", "try_timeout": "1s"},
            ["check inter 500ms"], directives="option httpchk; timeout server 1s", slack=4, why=PHASE),
    Setting("haproxy-no-server", [DIES] * 3, {**CHECKED}, ["check inter 500ms"], slack=10, why=PHASE),
    Setting("haproxy-backups", [DIES, DIES, WELL, WELL], {**CHECKED, "servers": BACKUPS},
            ["check inter 500ms", "check inter 500ms", "check inter 500ms backup"], slack=10, why=PHASE),
    Setting("haproxy-all-backups", [DIES, DIES, WELL, WELL], {**CHECKED, "servers": BACKUPS, "all_backups": True},
            ["check inter 500ms", "check inter 500ms", "check inter 500ms backup"], directives="option allbackups", slack=10,
            why=PHASE),
    Setting("haproxy-backups-without-checks", [DIES, DIES, WELL, WELL], {**REDISPATCH, "servers": BACKUPS}, ["", "", "backup"],
            directives="option redispatch"),
    Setting("haproxy-hanging-server", [WELL, HANGS, WELL], {"try_timeout": "1s"}, directives="timeout server 1s"),
    Setting("haproxy-hanging-server-retried", [WELL, HANGS, WELL], {**REDISPATCH, "try_timeout": "1025ms", "retry_on": "timeout"},
            directives="timeout server 1025ms; retry-on response-timeout; option redispatch", slack=8, why=ORDER),
    Setting("haproxy-unreachable-server", [WELL, UNREACHABLE, WELL],
            {**REDISPATCH, "try_timeout": "500ms", "connect_timeout": "2025ms"},
            directives="timeout server 500ms; timeout connect 2025ms; option redispatch", slack=8, why=ORDER),
    Setting("haproxy-failing-server-retried", [WELL, FAILS, WELL], {"retry_on": "http-500"}, directives="retry-on 500"),
    Setting("haproxy-full-server-retried", [WELL, FULL, WELL], {**REDISPATCH, "retry_on": "http-503"},
            directives="retry-on 503; option redispatch"),
    Setting("haproxy-maxconn", [SLOW] * 3, {"max_per_host": 2, "try_timeout": "1s"}, ["maxconn 2"], directives="timeout server 1s"),
    Setting("haproxy-maxconn-connect-timeout", [SLOW] * 3, {"max_per_host": 2, "connect_timeout": "2s"}, ["maxconn 2"],
            directives="timeout connect 2s"),
    Setting("haproxy-maxconn-backups", [SLOW, SLOW, WELL, WELL], {"max_per_host": 2, "queue_timeout": "1s", "servers": BACKUPS},
            ["maxconn 2", "maxconn 2", "maxconn 2 backup"], directives="timeout queue 1s"),
    Setting("haproxy-slowstart", [WELL, WELL, DIES], {**CHECKED, **REDISPATCH, "slow_start": "6s"},
            ["check inter 500ms slowstart 6s"], directives="option redispatch", slack=4, why=PHASE),
    Setting("haproxy-last-server-redispatch", [WELL, DIES], {**CHECKED, **REDISPATCH}, ["check inter 500ms"],
            directives="option redispatch", slack=4, why=PHASE),
    Setting("haproxy-leastconn-no-redispatch", [WELL, WELL, DIES], {**LEAST}, directives="balance leastconn"),
    Setting("haproxy-leastconn", [WELL, SLOW, WELL], {**LEAST}, directives="balance leastconn"),
    Setting("haproxy-leastconn-weights", [SLOW] * 3, {**LEAST, "servers": ["web-1 weight=4"]}, ["weight 4", ""],
            directives="balance leastconn", slack=2, why=LONGER),
    Setting("haproxy-leastconn-dead-server", [WELL, WELL, DIES], {**LEAST, **REDISPATCH},
            directives="balance leastconn; option redispatch"),
]
