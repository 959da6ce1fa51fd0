"""Turns stories into tests for promtool: alert_stories.py RULES FOLDER <STORIES >TESTS

FOLDER has samples, which are files of metrics that mounts have just printed. A story is a line of words, and lasts 30 minutes:

    a=ok*10,bad     the host a shows the sample ok for 10 minutes, and then bad
                    none stands for no metrics, and ok! for a copy that is not refreshed
    ab~REGEX=1x9;0  on these hosts the series that match have these values, in promtool's notation with ; for a blank
    +27             the samples' timestamps are so many hours older
    LoktX LoktY@a   exactly these alerts fire at some time, each once, for a cluster or for that host

Each story is told twice. The second time each target has labels of its own that Lokt uses too.
"""

import json
import re
import sys
import time
from pathlib import Path

MINUTES = 30
CLASHING = ("name", "uid", "state")
FIRED = 'count by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[1h]))'


def sample(folder: Path, name: str, minute: int, hours: int) -> dict[str, float]:
    """promtool's clock begins at 0."""
    lines = [] if name == "none" else (folder / name.rstrip("!")).read_text().splitlines()
    values = {series: float(value) for series, value in (line.split() for line in lines if not line.startswith("#"))}
    for series in values:
        if series.startswith(("lokt_last_success", "lokt_job_success")):
            values[series] -= time.time() + hours * 3600
        if series == "lokt_requests_total" and not name.endswith("!"):
            values[series] += minute
    return values


def host_series(folder: Path, plot: str, hours: int) -> dict[str, str]:
    names = []
    for part in plot.split(","):
        name, _, count = part.partition("*")
        names += [name] * int(count or MINUTES + 1)
    samples = [sample(folder, names[minute], minute, hours) for minute in range(MINUTES + 1)]
    return {series: " ".join(f"{one[series]:.0f}" if series in one else "_" for one in samples)
            for series in set().union(*samples)}


def labelled(series: str, host: str, target_labels: tuple[str, ...]) -> str:
    """Prometheus renames a series' label if the target has that label too."""
    name, _, labels = series.rstrip("}").partition("{")
    for label in target_labels:
        labels = f'{label}="of-{host}",' + re.sub(rf"\b{label}=", f"exported_{label}=", labels)
    return f'{name}{{job="node",instance="{host}",{labels}}}'


def story(folder: Path, rules: str, line: str, target_labels: tuple[str, ...]) -> dict[str, object]:
    hours = sum(map(int, re.findall(r"(?<!\S)\+(\d+)", line)))
    hosts = {host: host_series(folder, plot, hours) for host, plot in re.findall(r"(?<!\S)(\w)=(\S+)", line)}
    for letters, pattern, values in re.findall(r"(?<!\S)(\w+)~([^=]+)=(\S+)", line):
        for host in letters:
            edited = {series: values.replace(";", " ") for series in hosts[host] if re.search(pattern, series)}
            assert edited, f"no series matches {pattern}"
            hosts[host].update(edited)
    inputs = [{"series": labelled(series, host, target_labels), "values": values}
              for host in hosts for series, values in hosts[host].items() if series.partition("{")[0] in rules]
    alerts = [{"labels": f'{{alertname="{alert}",instance="{host}"}}' if host else f'{{alertname="{alert}"}}', "value": 1}
              for alert, host in re.findall(r"(Lokt\w+)@?(\w?)", line)]
    return {"name": line, "interval": "1m", "input_series": inputs,
            "promql_expr_test": [{"expr": f"{FIRED} # {line} {target_labels}", "eval_time": f"{MINUTES}m", "exp_samples": alerts}]}


def main(rules: Path, folder: Path) -> None:
    lines = [line.strip() for line in sys.stdin if line.strip() and not line.startswith("#")]
    tests = [story(folder, rules.read_text(), line, labels) for labels in ((), CLASHING) for line in lines]
    json.dump({"rule_files": [str(rules)], "tests": tests}, sys.stdout)


main(Path(sys.argv[1]), Path(sys.argv[2]))
