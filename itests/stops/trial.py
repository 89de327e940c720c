"""Runs the columns, and keeps a failed cell from failing later ones."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster import in_parallel
from columns import Column, Stop
from stage import POLL_SECONDS, RETURN_SECONDS, Stage
from store import Store
from tasks import Failed
from verdict import Evidence, Fault, judge

Cells = dict[Store, set[Fault]]
# After these faults, a stray process or a maintenance mode may remain.
LASTING_FAULTS = {Fault.TWO_INSTANCES, Fault.NO_NEXT_INSTANCE, Fault.FAILED_STEP}


class Trial:
    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        self._tasks = stage.tasks
        self._is_damaged = False

    def run(self, column: Column) -> Cells:
        """Raises Failed only if not even a new cluster runs the singletons."""
        self._prepare()
        self._tasks.log(f"Column {column.name}, with the owner {self._stage.owner}.")
        stores = [store for store in self._stage.stores if column.applies_to(store.row)]
        cells: Cells = {store: set() for store in stores}
        for stop in column.stops:
            for store, faults in self._run_stop(stop, stores).items():
                cells[store] |= faults
            if any(faults & LASTING_FAULTS for faults in cells.values()):
                self._is_damaged = True
                break
        return cells

    def _prepare(self) -> None:
        if not self._is_damaged:
            try:
                self._stage.gather()
                return
            except Failed as failure:
                self._tasks.log(str(failure))
        self._stage.rebuild()
        self._stage.gather()
        self._is_damaged = False

    def _run_stop(self, stop: Stop, stores: Sequence[Store]) -> Cells:
        stage = self._stage
        stage.failed.clear()
        earlier_kills = stage.kills()
        overlaps = {store: store.overlaps() for store in stores}
        log_lengths = {store: len(store.log()) for store in stores}
        acknowledged = dict(zip(stores, in_parallel(Store.write, stores), strict=True))
        steps = stop(stage, stores)
        with self._failing(stores):
            next(steps)
        found = dict(zip(stores, in_parallel(self._read_next_instance, stores), strict=True))
        self._tasks.log("  The client has read the keys.")
        kills: set[tuple[str, str]] = set()
        with self._failing(stores):
            # Undoing the stop may clear the reports.
            kills = stage.kills() - earlier_kills
            next(steps, None)
        for _, message in sorted(kills):
            self._tasks.log(f"  {message}")
        return {
            store: judge(
                Evidence(
                    acknowledged[store],
                    found[store],
                    store.overlaps() - overlaps[store],
                    store.log()[log_lengths[store] :],
                    is_kill_reported=any(name == store.name for name, _ in kills),
                    has_failed_step=store in stage.failed,
                )
            )
            for store in stores
        }

    @contextmanager
    def _failing(self, stores: Sequence[Store]) -> Iterator[None]:
        """Makes a failed step fail the cells of these rows, instead of the run."""
        try:
            yield
        except Failed as failure:
            self._tasks.log(str(failure))
            self._stage.failed.update(stores)

    def _read_next_instance(self, store: Store) -> set[str] | None:
        """Returns the keys of the next instance, or None if no such instance serves the floating address in time."""
        keys = None

        def poll() -> bool:
            nonlocal keys
            instance = store.instance()
            if instance and instance != self._stage.instances[store] and (keys := store.keys()) is not None:
                self._stage.instances[store] = instance
            return keys is not None

        self._tasks.within(RETURN_SECONDS, poll, POLL_SECONDS)
        return keys
