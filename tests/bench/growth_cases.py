"""The load of each stock system in the benchmark of growth, and the fields that make it larger."""
from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]
Paths = tuple[str, ...]


@dataclass(frozen=True)
class DoesNotApply:
    reason: str


NO_CLIENTS = DoesNotApply("it has no clients")
NO_KEYS = DoesNotApply("it has no keys")
CLIENTS = ("clients.*.count",)
KEYS = ("clients.*.keys",)


@dataclass(frozen=True)
class Case:
    """A path is as in `--set`, and `*` stands for each element of a list that has the field."""
    scenario: str
    outage: Json | DoesNotApply  # a fault without its times
    clients: Paths | DoesNotApply = CLIENTS
    keys: Paths | DoesNotApply = KEYS
    load: Paths | DoesNotApply = ()  # what has to grow with the duration, or the load would stop early
    settings: Json = field(default_factory=dict)  # by path
    title: str = ""
    may_lengthen: bool = True  # if the smaller run has few events

    @property
    def name(self) -> str:
        return self.title or self.scenario


def cut_off(system: str) -> Json:
    return {"partition": {"random": 1, "of": system}}


def crdt(kind: str, style: str, has_elements: bool, seconds: int = 60) -> Case:
    config = {"style": style, "edit_until": f"{seconds * 3 // 4}s", "elements": 8}
    system = {"name": "db", "protocol": f"crdt-{kind}", "nodes": 4, "config": config}
    return Case("crdt/text", cut_off("db"), DoesNotApply("each replica has one user"),
                ("systems.0.config.elements",) if has_elements else NO_KEYS, load=("systems.0.config.edit_until",),
                settings={"systems": [system], "faults": [], "duration": f"{seconds}s", "quiet": f"{seconds // 4}s"},
                title=f"crdt-{kind}, {style}", may_lengthen=False)


ONE_NODE = {"partition": "any"}

CASES = [
    Case("clocks/chat", ONE_NODE, NO_CLIENTS, NO_KEYS),
    Case("failure-detector/nemesis", ONE_NODE, NO_CLIENTS, NO_KEYS),
    Case("election/lease", ONE_NODE, NO_CLIENTS, NO_KEYS),
    Case("mutex/nemesis", ONE_NODE, NO_CLIENTS, NO_KEYS),
    Case("snapshot/bank", ONE_NODE, NO_CLIENTS, NO_KEYS),
    Case("termination/work", ONE_NODE, NO_CLIENTS, NO_KEYS, load=("systems.0.config.work",),
         settings={"systems.0.config.work": 300}),
    Case("flake/clocks", ONE_NODE, keys=NO_KEYS),
    Case("raft/nemesis", ONE_NODE),
    Case("paxos/nemesis", ONE_NODE),
    # Only a duel goes on for ever, and so it never decides.
    Case("synod/duel", {"partition": "n3"}, NO_CLIENTS, NO_KEYS,
         settings={"skip": ["synod.decides"], "duration": "10s", "quiet": "5s"}),
    Case("primary-backup/nemesis", ONE_NODE),
    Case("chain/nemesis", ONE_NODE),
    Case("quorum/nemesis", ONE_NODE),
    Case("isr/nemesis", ONE_NODE),
    # Its keys are chunks, and each host has the same number of them.
    Case("placement/two-disks", DoesNotApply("it has no load that goes on"), NO_CLIENTS, ("systems.0.nodes",),
         load=DoesNotApply("it has no load that goes on")),
    Case("ranges/nemesis", ONE_NODE, keys=(*KEYS, "systems.0.config.keys")),
    Case("hash-ring/nemesis", ONE_NODE),
    crdt("g-counter", "delta", has_elements=False),
    crdt("pn-counter", "delta", has_elements=False),
    crdt("lww-register", "delta", has_elements=False),
    crdt("mv-register", "delta", has_elements=False),
    crdt("or-set", "delta", has_elements=True),
    crdt("or-set", "op", has_elements=True),
    crdt("or-set", "state", has_elements=True),
    crdt("or-map", "delta", has_elements=True),
    # The values of these three grow with each edit, so their runs are short.
    crdt("g-set", "delta", has_elements=True, seconds=8),
    crdt("2p-set", "delta", has_elements=True, seconds=8),
    crdt("text", "delta", has_elements=False, seconds=8),
    Case("dynamo/sessions", ONE_NODE),
    Case("gossip/nemesis", ONE_NODE, load=("clients.*.operations",)),
    Case("swim/churn", ONE_NODE, NO_CLIENTS, NO_KEYS),
    Case("saga/orders", {"partition": "payment"}, keys=(*KEYS, "systems.*.config.accounts"), load=("systems.*.config.balance",)),
    Case("choreography/orders", {"partition": "payment"}, keys=(*KEYS, "systems.0.config.accounts"),
         load=("systems.0.config.balance",), settings={"systems.0.config.accounts": 5}),
    Case("two-phase-commit/chaos", {"partition": {"role": "participant"}}, keys=(*KEYS, "systems.0.config.accounts"),
         settings={"systems.0.config.accounts": 10}),
    Case("occ-store/append", ONE_NODE),
    Case("broker/exactly-once", cut_off("broker")),
    Case("queue/fifo", {"partition": "workers"}),
    Case("services/duplicates-with-keys", ONE_NODE, keys=NO_KEYS),
    Case("services/everything", cut_off("middle"), keys=NO_KEYS, settings={"clients.0.count": 1}),
    Case("outbox/crashes", {"partition": "queue"}, keys=NO_KEYS, settings={"clients.0.count": 1}),
    Case("rate-limit/leased-tokens", {"partition": "store"}, keys=NO_KEYS, settings={"clients.0.count": 1}),
    Case("storefront/store-away", cut_off("store"), load=("systems.*.config.balance",)),
    Case("storefront/three-regions", {"partition": "europe"}),
    Case("lock-service/tokens", cut_off("locks"), ("systems.1.nodes",), ("systems.1.config.files",),
         settings={"systems.1.config.files": 2}),
    Case("balancer/nemesis", cut_off("web"), keys=NO_KEYS),
    Case("mesh/nemesis", {"partition": "istiod"}, keys=NO_KEYS),
    Case("container/raft", cut_off("docker"), settings={"clients.0.keys": 5}),
    Case("serverless/nemesis", {"partition": {"role": "worker"}}, keys=(*KEYS, "systems.0.config.function_count"),
         settings={"clients.0.count": 1, "clients.1.count": 1}),
    Case("kubernetes/nemesis", cut_off("machines"), ("systems.2.nodes",), NO_KEYS),
    Case("cloud/nemesis", cut_off("racks"), keys=NO_KEYS, settings={"clients.0.count": 1}),
    Case("cloud/shuffle-sharding", cut_off("web"), keys=NO_KEYS, load=("clients.*.until",),
         settings={"systems.0.config.service_time": "2ms", "clients.1.count": 1}),
    Case("cluster-autoscaler/pending-pods", {"partition": "b"}, NO_CLIENTS, NO_KEYS),
    Case("mpi/workers", {"partition": "n2"}, NO_CLIENTS, NO_KEYS, load=("systems.0.config.rounds",),
         settings={"systems.0.config": {"pattern": "halo", "work": "2ms", "rounds": 1500}, "network.loss": "0%"}),
    Case("openmp/stealing", DoesNotApply("its threads share one machine"), NO_CLIENTS, NO_KEYS, load=("systems.0.config.loops",),
         settings={"systems.0.config.loops": 10}),
    Case("actors/nemesis", ONE_NODE, ("systems.0.config.size",), ("systems.0.config.actors",),
         settings={"systems.0.config.actors": 12, "systems.0.config.size": 2}),
]
