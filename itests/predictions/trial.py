"""Runs the rows that share one stop of the owner, from the start of their services to the verdicts."""

import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from typing import Any, NamedTuple

from cluster import LAST_SPARE, NODE_IDS, OWNER, Cluster, in_parallel
from kinds import Service, sections_of
from table import KINDS, ROWS, Row
from tasks import Failed
from verdict import Answer, Prediction, Verdict, compare, predict

# The maximum age of the evidence about a successor. The prediction may follow the status by this long.
EVIDENCE_SECONDS = 7
# A service has returned when its client has been served without interruption for this long.
STEADY_SECONDS = 3
# A service that should be lost is observed for this long. A successor needs a few seconds after a clean stop.
LOST_SECONDS = 20
# A service that should return may take this long, which allows for failed attempts on the first spare.
RETURN_SECONDS = 60
POLL_SECONDS = 0.5
REFUSED_STATUS = 2


class Result(NamedTuple):
    row: Row
    verdict: Verdict
    prediction: Prediction | None = None
    outcome: str = "unknown"


class Client:
    """Remembers which nodes have served a service, and since when."""

    def __init__(self, service: Service) -> None:
        self._service = service
        self._changed_seconds = time.monotonic()
        self.servers: set[str] = set()
        self.is_steady = False

    def poll(self) -> None:
        servers = self._service.servers()
        if servers != self.servers:
            self.servers, self._changed_seconds = servers, time.monotonic()
        self.is_steady = time.monotonic() - self._changed_seconds >= STEADY_SECONDS

    def __str__(self) -> str:
        return " and ".join(sorted(self.servers)) or "lost"


class Trial:
    def __init__(self, cluster: Cluster, rows: Sequence[Row]) -> None:
        self._cluster = cluster
        self._tasks = cluster.tasks
        self._services = {row: KINDS[row.kind](cluster, f"row{ROWS.index(row):02}", ROWS.index(row)) for row in rows}

    def run(self) -> list[Result]:
        """Raises Failed if a step that all rows need fails. Leaves the hosts ready for the next stop in any case."""
        with ExitStack() as cleanup:
            cleanup.callback(self._cluster.reset)
            self._start()
            for row, service in self._services.items():
                self._tasks.log(f"{service.name} is {row.name}")
                row.fault.cause(service, row.spares)
                cleanup.callback(row.fault.repair, service, row.spares)
            false_alarms = set(self._false_alarms(self._await_detection()))
            answers = in_parallel(self._ask, (OWNER, LAST_SPARE))
            lost_early = [row for row, service in self._services.items() if not self._is_served_by_owner(service)]
            self._tasks.log(f"Stopping {OWNER}.")
            self._cluster.begin_stop(OWNER)
            for row, service in self._services.items():
                row.fault.complete(service, row.spares)
            self._cluster.stop(OWNER)
            clients = self._observe()
            self._tasks.log(self._cluster.carousel(LAST_SPARE, "cluster status").output)
        results = []
        for row, service in self._services.items():
            prediction = predict(answers, service.is_named_in, self._is_known)
            if row in lost_early:
                results.append(Result(row, Verdict.BROKEN, prediction, "lost before the stop"))
            else:
                verdict = compare(prediction, clients[row].servers, row.expected, row in false_alarms)
                results.append(Result(row, verdict, prediction, str(clients[row])))
        return results

    def _start(self) -> None:
        services = list(self._services.values())
        for row, service in self._services.items():
            service.install()
            row.fault.configure(service, row.spares)
        self._tasks.log("Starting the nodes.")
        self._cluster.start(sections_of(services))
        self._tasks.log("Waiting for the services.")
        in_parallel(lambda service: service.move_to_owner(), services)
        self._tasks.until(
            f"{OWNER} serves all clients, and the status has no fault",
            lambda: all(OWNER in service.servers() for service in services) and self._has_settled(),
            POLL_SECONDS,
            state=lambda: self._cluster.carousel(OWNER, "cluster status").output,
        )

    def _has_settled(self) -> bool:
        """Ignores a false alarm about an exclusion, which fails only the row of that exclusion."""
        excluded = [service for row, service in self._services.items() if row.fault.is_intended and row.spares]
        return all(any(each.is_named_in(problem["message"]) for each in excluded) for problem in self._problems())

    def _problems(self) -> list[dict[str, Any]]:
        """Returns the faults that the status lists, without its notes."""
        details = self._cluster.query(OWNER, "status")[1]["problem_details"]
        return [problem for problem in details if problem["severity"] in ("warning", "critical")]

    def _is_status_ok(self) -> bool:
        return self._cluster.carousel(OWNER, "cluster status --check").status == 0

    def _is_served_by_owner(self, service: Service) -> bool:
        return self._tasks.within(STEADY_SECONDS, lambda: OWNER in service.servers())

    def _is_known(self, stopped: str) -> bool:
        return any(service.has_part_named_in(stopped) for service in self._services.values())

    def _await_detection(self) -> list[dict[str, Any]]:
        """Waits until each fault has been in the status for EVIDENCE_SECONDS, or its detection time has passed.

        Returns the faults of the last status.
        """
        start_seconds = time.monotonic()
        deadlines = {row: start_seconds + row.fault.detection_seconds for row in self._services}
        while True:
            now_seconds = time.monotonic()
            problems = self._problems()
            named = [row for row in deadlines if self._is_named(row, problems)]
            for row in named:
                deadlines[row] = min(deadlines[row], time.monotonic() + EVIDENCE_SECONDS)
            if now_seconds >= max(deadlines.values()):
                for problem in problems:
                    self._tasks.log(f"  {problem}")
                unnamed = [row.name for row in deadlines if row not in named]
                self._tasks.log(f"Not named after {now_seconds - start_seconds:.0f} s: {unnamed}")
                return problems
            self._tasks.sleep(1)

    def _is_named(self, row: Row, problems: list[dict[str, Any]]) -> bool:
        service = self._services[row]
        own = [problem for problem in problems if service.has_part_named_in(problem["message"])]
        nodes = {node_id for problem in own for node_id in problem["node_ids"]}
        return all(NODE_IDS[spare] in nodes for spare in row.spares)

    def _false_alarms(self, problems: list[dict[str, Any]]) -> Iterator[Row]:
        """Yields the rows with an intended state that the status reports as a fault."""
        intended = [row for row in self._services if row.fault.is_intended]
        named = [row for row in intended if any(self._services[row].is_named_in(each["message"]) for each in problems)]
        yield from named
        if not named and len(intended) == len(self._services) and not self._is_status_ok():
            yield from intended

    def _ask(self, node: str) -> Answer:
        status, answer = self._cluster.query(node, f"ok-to-stop {OWNER}")
        self._tasks.log(f"ok-to-stop on {node} exited with status {status}: {answer}")
        if status not in (0, REFUSED_STATUS):
            raise Failed(f"ok-to-stop on {node} exited with status {status}: {answer}")
        return Answer(status == 0, answer["stopped"])

    def _observe(self) -> dict[Row, Client]:
        clients = {row: Client(service) for row, service in self._services.items()}

        def watch(row: Row) -> None:
            client = clients[row]

            def has_returned() -> bool:
                client.poll()
                return bool(client.servers) and client.is_steady

            if row.expected:
                self._tasks.within(RETURN_SECONDS, has_returned, POLL_SECONDS)
            else:
                # An instance may still run briefly, for example until its node notices the loss of quorum.
                self._tasks.within(LOST_SECONDS, client.poll, POLL_SECONDS)

        in_parallel(watch, clients)
        return clients
