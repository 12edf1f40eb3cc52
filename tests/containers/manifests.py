"""Validates the chart and the examples with kube-apiserver, and checks that wrong values are refused."""
import itertools
import json
import re
import shutil
from pathlib import Path

from common import CHART, EXAMPLES, SOURCE, attempt, output_of, passed, refused, run

SECRETS = "tls.secretName=server,tls.adminSecretName=admin,tls.metricsSecretName=metrics"
CHOICES = [
    [
        "tls.insecure=true",
        SECRETS,
        SECRETS + ",tls.insecure=true",
        "tls.certManager.enabled=true",
        "tls.certManager.enabled=true,tls.certManager.issuerRef.name=ca,"
        "tls.certManager.issuerRef.kind=Issuer",
    ],
    ["backup.enabled=false", "backup.enabled=true,backup.claimName=backups"],
    ["serviceMonitor.enabled=false", "serviceMonitor.enabled=true"],
    [
        "replicas=1",
        "replicas=9,image.tag=v1,"
        "image.pullSecrets={registry},persistence.storageClass=fast,"
        "persistence.size=1Gi,"
        "persistence.whenScaled=Delete,antiAffinity=preferred,nodeSelector.disk=ssd,"
        "tolerations[0].operator=Exists,"
        "topologySpreadConstraints[0].maxSkew=1,topologySpreadConstraints[0].topologyKey=zone,"
        "topologySpreadConstraints[0].labelSelector.matchLabels.a=b,"
        "topologySpreadConstraints[0].whenUnsatisfiable=DoNotSchedule,priorityClassName=high,"
        "podAnnotations.a=b,"
        "resources.limits.memory=1Gi,"
        "podSecurityContext.runAsUser=null,podSecurityContext.runAsGroup=null,"
        "podSecurityContext.fsGroup=null,clusterDomain=example.test,bindAddress=[::],extraArgs={--verbose},"
        "serviceMonitor.labels.release=prometheus",
    ],
]
WRONG = {
    "image.repository=": "image.repository is not set",
    "tls.insecure=false": "TLS is not configured",
    "replicas=4": "replicas",
    "replicas=0": "replicas",
    "replica=3": "replica",
    "persistence.size=big": "size",
    "antiAffinity=hard": "antiAffinity",
    "backup.keep=0": "keep",
    "backup.enabled=true": "needs backup.claimName",
    "backup.enabled=true,backup.claimName=b,tls.secretName=s": "needs tls.adminSecretName",
    "serviceMonitor.enabled=true,tls.secretName=s": "needs tls.metricsSecretName",
    "tls.adminSecretName=a": "need tls.secretName",
    "tls.secretName=s,tls.certManager.enabled=true": "creates all secrets",
    "tls.certManager.issuerRef.name=ca": "tls.certManager.enabled=true",
    "extraArgs={--bootstrap=a:1}": "the chart sets the start mode",
}


def render(release, *values, with_hooks=True):
    return attempt(
        "helm",
        "template",
        release,
        CHART,
        "--namespace=manifests",
        "--set=image.repository=lockd",
        *(["--api-versions=batch/v1/Job"] if with_hooks else []),
        *(f"--set={value}" for value in values),
    )


def validate(documents):
    return attempt(
        "kubectl",
        "create",
        "--namespace=manifests",
        "--dry-run=server",
        "--validate=strict",
        "--warnings-as-errors",
        "-f",
        "-",
        stdin="\n---\n".join(documents),
    )


def check_template():
    """`kubectl apply` creates hooks at once, before any server has founded the cluster."""
    marker = "file: /etc/lockd/state/founded"
    assert marker not in output_of(render("lockd", "tls.insecure=true", with_hooks=False))
    founded = output_of(render("lockd", "tls.insecure=true", "founded=true", with_hooks=False))
    assert marker in founded
    assert "helm.sh/hook" not in founded
    passed("the output of helm template records a cluster only if it is said to exist")


def check_dependency():
    parent = Path("shop")
    shutil.copytree(CHART, parent / "charts/lockd")
    dependency = {"name": "lockd", "version": "*", "condition": "lockd.enabled"}
    chart = {"apiVersion": "v2", "name": "shop", "version": "1.0.0", "dependencies": [dependency]}
    (parent / "Chart.yaml").write_text(json.dumps(chart))
    values = {"enabled": True, "image": {"repository": "lockd"}, "tls": {"insecure": True}, "replicas": 5}
    (parent / "values.yaml").write_text(json.dumps({"lockd": values, "global": {"stage": "test"}}))
    text = run("helm", "template", "shop", parent, "--namespace=manifests")
    assert "shop-lockd-4.shop-lockd-peers" in text
    output_of(validate([text]))
    assert "StatefulSet" not in run("helm", "template", "shop", parent, "--set=lockd.enabled=false")
    passed("the chart works as a conditional dependency")


def test(api):
    print("Manifests")
    api.create_namespace("manifests")
    version = re.search(r"project\(lockd VERSION (\S+)", (SOURCE / "CMakeLists.txt").read_text())[1]
    assert f"appVersion: {version}\n" in (CHART / "Chart.yaml").read_text(), f"Chart.yaml is not at {version}"
    run("helm", "lint", "--strict", CHART, "--set=image.repository=lockd,tls.insecure=true")

    combinations = list(itertools.product(*CHOICES))
    texts = [output_of(render("lockd", *values)) for values in combinations]
    texts.append(output_of(render("x" * 39, *combinations[-1])))
    documents = sorted({document.strip() for text in texts for document in re.split("(?m)^---$", text)})
    examples = [file.read_text() for file in EXAMPLES.glob("*.yaml")]
    output_of(validate(documents + examples))
    passed(
        f"{len(combinations)} combinations of values and {len(examples)} examples are valid and restricted"
    )

    unconfined = render("lockd", "tls.insecure=true,podSecurityContext.seccompProfile.type=Unconfined")
    refused(validate([output_of(unconfined)]), "PodSecurity")
    for values, message in WRONG.items():
        refused(render("lockd", "tls.insecure=true", values), message)
    for release in ("x" * 40, "1st", "a.b"):
        refused(render(release, "tls.insecure=true"), "choose a release name")
    passed("wrong values are refused")
    check_template()
    check_dependency()
