//! The native commands of `ekutl`.

use super::example::Example;

pub(super) const CONFIG_MAP: &str = "cat >settings.yaml <<END
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop, uid: 7f3c}
data: {color: green}
END";

/// Extracts a value that kube-apiserver wrote.
pub(super) const STORED_CONFIG_MAP: &str = r#"ekutl get /registry/configmaps/shop/settings \
    "$FIXTURES/kubernetes/shop.db.gz" -w raw >settings.bin"#;

#[test]
fn auth_export() {
    Example::offline("ekutl auth export tuesday.db").check();
}

#[test]
fn auth_reset_root() {
    Example::offline("echo secret | ekutl auth reset-root tuesday.db --out unlocked.db").check();
}

#[test]
fn auth_show() {
    Example::offline("ekutl auth show tuesday.db").check();
}

#[test]
fn backup_list() {
    Example::offline("ekutl backup list backup-v1").with_files("backup-v1").check();
}

#[test]
fn backup_prune() {
    Example::offline("ekutl backup prune backup-v1 --keep 1").with_files("backup-v1").check();
}

#[test]
fn backup_restore() {
    Example::offline("ekutl backup restore backup-v1 --out restored.db")
        .with_files("backup-v1")
        .check();
}

#[test]
fn backup_verify() {
    Example::offline("ekutl backup verify backup-v1").with_files("backup-v1").check();
}

#[test]
fn churn() {
    Example::offline("ekutl churn m0.etcd").check();
}

#[test]
fn diff() {
    Example::offline("ekutl diff monday.db tuesday.db").check();
}

#[test]
fn doctor() {
    Example::offline("ekutl doctor m0.etcd").check();
}

#[test]
fn export() {
    Example::offline("ekutl export tuesday.db --out keys.ndjson").check();
}

#[test]
fn get() {
    Example::offline("ekutl get /app/ --prefix tuesday.db").check();
}

#[test]
fn grep() {
    Example::offline("ekutl grep db.internal tuesday.db").check();
}

#[test]
fn history() {
    Example::offline("ekutl history /app/debug tuesday.db").check();
}

#[test]
fn k8s_audit() {
    Example::offline(
        "ekutl k8s audit --resource secrets --encryption-config encryption.yaml snapshot.db.gz",
    )
    .with_files("kubernetes/{encryption.yaml,snapshot.db.gz}")
    .check();
}

#[test]
fn k8s_decode() {
    Example::offline("ekutl k8s decode settings.bin").after(STORED_CONFIG_MAP).check();
}

#[test]
fn k8s_encode() {
    Example::offline("ekutl k8s encode settings.yaml | cat -v").after(CONFIG_MAP).check();
}

#[test]
fn k8s_manifests() {
    Example::offline("ekutl k8s manifests --namespace shop --resource configmaps shop.db.gz")
        .with_files("kubernetes/shop.db.gz")
        .check();
}

#[test]
fn lease_list() {
    Example::offline("ekutl lease list tuesday.db").check();
}

#[test]
fn logs() {
    Example::offline("ekutl logs m1.log.zst m2.log.zst m3.log.zst")
        .with_files("server-logs/3.7-failover/*")
        .check();
}

#[test]
fn members() {
    Example::offline("ekutl members m0.etcd").check();
}

#[test]
fn report() {
    // The size of the page depends on the version of etcdkit.
    Example::offline("ekutl report tuesday.db --out report.html").mask_fields("bytes").check();
}

#[test]
fn salvage() {
    Example::offline("ekutl salvage m0.etcd --out recovered.db")
        .after(": >m0.etcd/member/snap/db")
        .check();
}

#[test]
fn snap() {
    Example::offline("ekutl snap m0.etcd").check();
}

#[test]
fn snapshot_list() {
    let setup =
        "mkdir backups; cp tuesday.db backups; head -c 20000 tuesday.db >backups/wednesday.db
        touch -d 2026-01-06T02:00:00Z backups/tuesday.db
        touch -d 2026-01-07T02:00:00Z backups/wednesday.db";
    Example::offline("ekutl snapshot list backups").after(setup).check();
}

#[test]
fn status() {
    Example::offline("ekutl status m0.etcd").check();
}

#[test]
fn top() {
    Example::offline("ekutl top tuesday.db").check();
}

#[test]
fn ls() {
    Example::offline("ekutl ls -l /app tuesday.db").check();
}

#[test]
fn tree() {
    Example::offline("ekutl tree /app/ tuesday.db").check();
}

#[test]
fn verify() {
    Example::offline("ekutl verify m0.etcd tuesday.db").check();
}
