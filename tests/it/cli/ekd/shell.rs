//! A shell that `ekd env` or `ekd run` has pointed at a local server.

use super::background::run;
use crate::support::etcd;

/// Saves a second server, with its own CA and login, as the current context `far`.
const FAR: &str = r#"far=$(ekd start --name far --port 0 --auto-mtls --auto-auth 2>/dev/null)
    (eval "$(ekd env --name far)"; ekctl put color blue
     ekctl context add far --endpoints $far --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" \
        --key "$ETCDCTL_KEY" --user root --password-file far.etcd/fixtures/root-password) &>/dev/null
    color() { "$@" get color --print-value-only; }
"#;

#[test]
fn context_of_another_server_gets_none_of_the_local_credentials() {
    let script = r#"local='--port 0 --auto-mtls --auto-auth'
        color ekd run $local -- ekctl --context far
        color ekd run $local -- ekd run --auto-tls -- ekctl --context far
        url=$(ekd start $local 2>exports)
        (eval "$(grep ^export exports)"; ekctl put color green; color ekctl --context far)
        eval "$(ekd env)"; color ekctl --context far
        ekctl context add near --endpoints ${url/127.0.0.1/localhost} &>/dev/null
        color ekctl --context near; color ekctl --endpoints $url
        unset ETCDCTL_ENDPOINTS; color ekctl"#;
    let colors = "blue\nblue\nOK\nblue\nblue\ngreen\ngreen\nblue\n";
    assert_eq!(run(&format!("{FAR}{script}")).ok(), colors);
}

#[test]
fn messages_name_the_variables_in_effect() {
    let script = r#"ekd start --port 0 --auto-auth &>/dev/null; unset ETCDCTL_ENDPOINTS; eval "$(ekd env)"
        say() { echo "> $*"; env "$@" 2>&1 >/dev/null | grep -E '^(note|warning|hint: (run|use another))' || true; }
        say ETCDCTL_USER=own:wrong ekctl --context far get k
        say ETCDCTL_CACERT=missing ekctl --context far get k
        say ekctl context use far
        say EKD_SAVED_ETCDCTL_USER=own ekctl context list
        say ekd run -- ekctl context list
        say ekd run -- env ETCDCTL_ENDPOINTS=proxy:1 ekctl context list
        say ETCDCTL_USER=own ETCDCTL_ENDPOINTS=own:1 ekctl context show
        say ETCDCTL_ENDPOINTS= ETCDCTL_CONTEXT=other SHELL=/bin/fish ekctl context list
        say ETCDCTL_ENDPOINTS= ETCDCTL_CONTEXT=far ETCDCTL_DIAL_TIMEOUT=9s ekctl context list
        say ekd stop
        say ekctl get k
        say ekctl move-leader 1
        say ekd stop --name far"#;
    insta::assert_snapshot!(run(&format!("{FAR}{script}")).ok(), @r#"
    > ETCDCTL_USER=own:wrong ekctl --context far get k
    note: the endpoints come from context far
    note: the login comes from ETCDCTL_USER
    > ETCDCTL_CACERT=missing ekctl --context far get k
    note: the TLS settings come from ETCDCTL_CACERT and context far
    > ekctl context use far
    warning: ETCDCTL_ENDPOINTS overrides the current context far
    hint: run `eval "$(ekd env --unset)"`
    > EKD_SAVED_ETCDCTL_USER=own ekctl context list
    warning: ETCDCTL_ENDPOINTS overrides the current context far
    hint: run `eval "$(ekd env --unset)"`, and then check the remaining variables with `ekctl context show`
    > ekd run -- ekctl context list
    warning: ETCDCTL_ENDPOINTS overrides the current context far
    hint: use another shell, because this one belongs to a local server
    > ekd run -- env ETCDCTL_ENDPOINTS=proxy:1 ekctl context list
    warning: ETCDCTL_ENDPOINTS overrides the current context far
    hint: use another shell, because this one belongs to a local server
    > ETCDCTL_USER=own ETCDCTL_ENDPOINTS=own:1 ekctl context show
    warning: ETCDCTL_ENDPOINTS overrides the current context far
    hint: run `unset ETCDCTL_ENDPOINTS`
    warning: ETCDCTL_USER overrides the credentials of context far
    hint: run `unset ETCDCTL_USER`
    > ETCDCTL_ENDPOINTS= ETCDCTL_CONTEXT=other SHELL=/bin/fish ekctl context list
    warning: ETCDCTL_CONTEXT overrides the current context far
    hint: run `unset ETCDCTL_CONTEXT`; in fish, write `set -e` for `unset`
    > ETCDCTL_ENDPOINTS= ETCDCTL_CONTEXT=far ETCDCTL_DIAL_TIMEOUT=9s ekctl context list
    > ekd stop
    note: ETCDCTL_ENDPOINTS still points at this server
    hint: run `eval "$(ekd env --unset)"`
    > ekctl get k
    note: the endpoints come from ETCDCTL_ENDPOINTS, which ekd has set
    > ekctl move-leader 1
    note: the endpoints come from ETCDCTL_ENDPOINTS, which ekd has set
    > ekd stop --name far
    "#);
}

#[test]
fn env_clears_the_variables_that_would_break_its_login() {
    let script = r#"socket=unix://$(TMPDIR=/tmp mktemp -u)
        for flags in '--auto-tls --auto-auth' --auto-mtls --listen-client-urls=$socket; do (
            export ETCDCTL_CERT=gone ETCDCTL_KEY=gone ETCDCTL_TLS_SERVER_NAME=other
            export ETCDCTL_AUTH_JWT_TOKEN=other
            [[ $flags = *unix* ]] || flags+=' --port 0'
            ekd start --ephemeral $flags >&2
            mapfile -t plain < <(ekd env -w plain); env "${plain[@]}" ekctl put a b
            eval "$(ekd env)"; ekctl put a b; ekd stop
        ) done"#;
    assert_eq!(run(script).ok(), "OK\n".repeat(6));
}

#[test]
fn unset_removes_only_what_env_has_set() {
    let script = r#"export ETCDCTL_ENDPOINTS=own:1; eval "$(ekd env --unset)"; echo $ETCDCTL_ENDPOINTS
        unset ETCDCTL_ENDPOINTS; before=$(export -p)
        ekd start --port 0 --auto-mtls --auto-auth >&2
        eval "$(ekd env)"; eval "$(ekd env --unset)"; test "$(export -p)" = "$before"
        eval "$(ekd env)"; ETCDCTL_USER=own; ekd stop; eval "$(ekd env --unset)"
        env | grep -E '^(EKD_|ETCD.*_(ENDPOINTS?|USER|CACERT|CERT|KEY)=)'"#;
    assert_eq!(run(script).ok(), "own:1\nETCDCTL_USER=own\n");
}

#[test]
fn unset_restores_the_values_that_env_has_replaced() {
    let script = r#"export ETCDCTL_USER='own:a canary' ETCDCTL_CACERT=ca.pem ETCDCTL_POD=own
        before=$(export -p); eval "$(ekd env)" || true
        ekd start --port 0 --auto-auth >&2
        for syntax in sh fish plain; do ekd env -w $syntax; done | grep -c canary || true
        eval "$(ekd env)"; eval "$(ekd env)"; ekctl user list
        eval "$(ekd env --unset)"; test "$(export -p)" = "$before""#;
    assert_eq!(run(script).ok(), "0\nroot\n");
}

#[test]
fn each_unset_restores_the_variables_from_before_its_env() {
    let script = r#"export ETCDCTL_ENDPOINTS= ETCDCTL_USER=own ETCDCTL_POD=own
        ekd start --port 0 --auto-mtls --auto-auth >&2; ekd start --name plain --port 0 >&2
        first=$(export -p); eval "$(ekd env)"
        second=$(export -p); eval "$(ekd env --name plain)"
        ln -s . link; eval "$(ekd env --data-dir link/plain.etcd/)"
        eval "$(ekd env --unset)"; test "$(export -p)" = "$second"; ekctl user list
        for _ in 1 2; do eval "$(ekd env --unset)"; test "$(export -p)" = "$first"; done"#;
    assert_eq!(run(script).ok(), "root\n");
}

#[test]
fn unset_avoids_a_port_that_another_server_has_taken() {
    let script = r#"url=$(ekd start --port 0); eval "$(ekd env)"
        ekd start --name second --port 0 >&2; eval "$(ekd env --name second)"
        ekd stop; ekd start --name tunnel --port ${url##*:} >&2
        eval "$(ekd env --unset)"; echo $ETCD_ENDPOINTS $EKD_PORT $(code ekctl put a b)
        eval "$(ekd env --unset)"; echo $ETCDCTL_ENDPOINTS"#;
    let outcome = run(script).warns(
        "note: the earlier server has stopped, so this shell gets an endpoint that cannot connect\n\
         note: another undo returns to the target before that\n",
    );
    let lost = "unix:///ekd-env-failed/the-earlier-server-has-stopped";
    assert_eq!(outcome.ok(), format!("{lost} 0 1\nunix:///nonexistent\n"));
}

#[test]
fn unset_says_if_it_returns_to_a_failed_env() {
    let script = r#"ekd start --port 0 >&2; eval "$(ekd env --name typo)" || eval "$(ekd env)"
        ekd env --unset 2>&1 >/dev/null"#;
    insta::assert_snapshot!(run(script).ok(), @r"
    note: there was no server before the last `ekd env`, so this shell gets an endpoint that cannot connect
    note: another undo returns to the target before that
    ");
}

/// The pytest plugin sets a server in this way.
#[test]
fn unset_keeps_a_server_that_another_program_has_set() {
    let script = r#"ekd start --port 0 >&2; eval "$(ekd env)"
        export {ETCDCTL_ENDPOINTS,EKD_ENDPOINT}=unix:///test
        eval "$(ekd env --unset)"; echo $ETCDCTL_ENDPOINTS
        eval "$(ekd env)"
        for _ in 1 2; do eval "$(ekd env --unset)"; echo $ETCDCTL_ENDPOINTS; done"#;
    let outcome = run(script).warns("note: there is no `ekd env` to undo");
    assert_eq!(outcome.ok(), "unix:///test\n".repeat(3));
}

#[test]
fn plain_form_leaves_no_way_past_an_earlier_target() {
    let script = r#"ekd start --port 0 >&2
        plain() { while read -r line; do export "$line"; done < <(ekd env -w plain "$@"); }
        sh() { eval "$(ekd env "$@")"; }
        for set in plain sh; do for unset in plain sh; do
            ($set; $unset --unset; $unset --unset; echo ${ETCDCTL_ENDPOINTS##*/})
            (unset ETCDCTL_ENDPOINTS; $set; $unset --unset; test -z "$ETCDCTL_ENDPOINTS")
        done done"#;
    let lost = "the-earlier-target-was-not-saved\n";
    assert_eq!(run(script).ok(), format!("{}nonexistent\n", lost.repeat(3)));
}

#[test]
fn history_of_env_is_bounded() {
    let script = r#"for name in a b; do ekd start --name $name --port 0 >&2; done
        rounds() { for _ in $(seq $1); do for name in a b; do eval "$(ekd env --name $name)"; done; done; }
        rounds 17; size=$(env | grep -c ^EKD_); rounds 1; test $(env | grep -c ^EKD_) = $size
        for _ in $(seq 36); do
            eval "$(ekd env --unset)"; echo ${ETCDCTL_ENDPOINTS%:[0-9]*}
        done | uniq -c | xargs -L1"#;
    let targets = "32 http://127.0.0.1\n\
                   3 unix:///ekd-env-failed/the-earlier-target-was-not-saved\n\
                   1 unix:///nonexistent\n";
    assert_eq!(run(script).ok(), targets);
}

#[test]
fn stop_gives_no_hint_that_leads_out_of_run() {
    let script = r#"ekd run -- sh -c 'export ETCDCTL_ENDPOINTS=$(ekd start --port 0); ekd stop 2>&1' | sed 1d"#;
    assert_eq!(run(script).ok(), "note: ETCDCTL_ENDPOINTS still points at this server\n");
}

#[test]
fn server_of_a_backup_inherits_the_login() {
    let script = r#"ekd start --port 0 --auto-auth >&2; eval "$(ekd env)"
        ekctl put color blue; ekctl snapshot save b.db >&2
        ekd run --from b.db -- ekctl get color"#;
    assert_eq!(run(script).ok(), "OK\ncolor\nblue\n");
}

#[test]
fn inherited_login_goes_to_no_context() {
    let script = r#"url=$(ekd start --name own --port 0); echo own >password
        ekctl --endpoints $url user add root:own >&2; ekctl --endpoints $url auth enable >&2
        ekctl context add own --endpoints $url --user root --password-file password >&2
        ekd start --port 0 --auto-auth >&2; eval "$(ekd env)"
        for _ in 1 2; do eval "$(ekd env --name own)"; ekctl --context own put a b; done"#;
    assert_eq!(run(script).ok(), "OK\nOK\n");
}

#[test]
fn pasted_exports_keep_an_earlier_login_away_from_contexts() {
    let script = r#"url=$(ekd start --name own --port 0); echo own >password
        ekctl --endpoints $url user add root:own >&2; ekctl --endpoints $url auth enable >&2
        ekctl context add own --endpoints $url --user root --password-file password >&2
        exports=$(ekd start --name tls --port 0 --auto-mtls 2>&1 | grep '^export')
        ekd start --port 0 --auto-auth >&2; eval "$(ekd env)"
        eval "$exports"; ekctl --context own put a b
        eval "$(ekd env --unset)"; echo "${ETCDCTL_USER-no login}""#;
    assert_eq!(run(script).ok(), "OK\nno login\n");
}

#[test]
fn context_with_tls_is_not_the_plaintext_server_that_had_its_port() {
    let script = r#"url=$(ekd start --port 0 --auto-auth); eval "$(ekd env)"; ekd stop
        url=$(ekd start --name tunnel --port ${url##*:} --auto-tls --auto-auth); cd tunnel.etcd/fixtures
        ekctl context add tunnel --endpoints $url --cacert client/cert.pem \
            --user root --password-file root-password >&2
        cd ../..; ekctl --context tunnel user list"#;
    assert_eq!(run(script).ok(), "root\n");
}

/// Without the failure text, these commands would reach the decoy through the old variables.
#[test]
fn failed_env_sets_an_endpoint_that_cannot_connect() {
    let script = r#"ekd start --name decoy --port 0 >&2
        for flags in '' --typo '-w plain' '--typo -w plain'; do (
            eval "$(ekd env --name decoy)"
            case $flags in
                *plain) export $(ekd env $flags || true) ;;
                *) if eval "$(ekd env $flags)"; then exit 1; fi ;;
            esac
            test "$ETCDCTL_ENDPOINTS" && test "$ETCD_ENDPOINT" = "$ETCDCTL_ENDPOINTS" || exit 1
            echo $ETCDCTL_ENDPOINTS $EKD_PORT $(code ekctl put a b)
        ) done"#;
    let lines = "unix:///ekd-env-failed/no-server-is-running 0 1\n\
                 unix:///ekd-env-failed/invalid-arguments 0 1\n";
    assert_eq!(run(script).ok(), lines.repeat(2));
}

#[test]
#[ignore = "needs fish and zsh"]
fn manual_fish_and_zsh_run_the_text_for_sh() {
    let script = r#"for password in '=ls' 'a\\b\'; do
            jq -n --arg it "$password" '{users: {root: {password: $it}}}' >users.json
            ekd start --ephemeral --port 0 --seed users.json >&2
            for shell in 'fish --no-config' 'zsh -f'; do
                ETCDCTL_POD=other $shell -c 'eval "$(ekd env)" && ekctl user list &&
                    eval "$(ekd env --unset)" && ! printenv ETCDCTL_USER' 2>&1
            done
            ekd stop
        done"#;
    assert_eq!(run(script).ok(), "root\n".repeat(4));
}

#[test]
#[ignore = "needs fish"]
fn manual_fish_hides_a_universal_variable_until_unset() {
    let script = r#"ekd start --port 0 >&2; fish -c 'set -Ux ETCDCTL_MEMBER other'
        for syntax in sh fish; do
            fish -c "ekd env -w $syntax | source; ekd env -w $syntax | source; ekctl put a b
                ekd env -w $syntax --unset | source; printenv ETCDCTL_MEMBER" 2>&1
        done"#;
    assert_eq!(run(script).ok(), "OK\nother\n".repeat(2));
}

#[test]
#[ignore = "needs etcd 3.6 or later in ETCDKIT_LIVE"]
fn manual_missing_certificate_is_named_in_tls_1_2() {
    let script = format!(
        "ekd cluster --size 1 --auto-mtls --etcd {} --tls-max-version TLS1.2 -- \
         env -u ETCDCTL_CERT -u ETCDCTL_KEY ekctl get k",
        etcd::newest().display()
    );
    run(&script).exits(1).warns("hint: pass a client certificate with --cert and --key");
}
