_ekd() {
    local i cur prev opts cmd
    COMPREPLY=()
    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
        cur="$2"
    else
        cur="${COMP_WORDS[COMP_CWORD]}"
    fi
    prev="$3"
    cmd=""
    opts=""

    for i in "${COMP_WORDS[@]:0:COMP_CWORD}"
    do
        case "${cmd},${i}" in
            ",$1")
                cmd="ekd"
                ;;
            ekd,cluster)
                cmd="ekd__subcmd__cluster"
                ;;
            ekd,completion)
                cmd="ekd__subcmd__completion"
                ;;
            ekd,run)
                cmd="ekd__subcmd__run"
                ;;
            ekd__subcmd__cluster,heal)
                cmd="ekd__subcmd__cluster__subcmd__heal"
                ;;
            ekd__subcmd__cluster,isolate)
                cmd="ekd__subcmd__cluster__subcmd__isolate"
                ;;
            ekd__subcmd__cluster,kill)
                cmd="ekd__subcmd__cluster__subcmd__kill"
                ;;
            ekd__subcmd__cluster,pause)
                cmd="ekd__subcmd__cluster__subcmd__pause"
                ;;
            ekd__subcmd__cluster,resume)
                cmd="ekd__subcmd__cluster__subcmd__resume"
                ;;
            ekd__subcmd__cluster,start)
                cmd="ekd__subcmd__cluster__subcmd__start"
                ;;
            ekd__subcmd__cluster,status)
                cmd="ekd__subcmd__cluster__subcmd__status"
                ;;
            ekd__subcmd__cluster,stop)
                cmd="ekd__subcmd__cluster__subcmd__stop"
                ;;
            *)
                ;;
        esac
    done

    case "${cmd}" in
        ekd)
            opts="-h -V --data-dir --wal-dir --ephemeral --seed --from --archive-path --max-unpacked-size --max-archive-entries --unsafe-no-fsync --memory-mlock --port --listen-client-urls --advertise-client-urls --listen-client-http-urls --listen-metrics-urls --enable-grpc-gateway --cors --host-whitelist --socket-reuse-port --grpc-keepalive-interval --grpc-keepalive-timeout --cert-file --key-file --trusted-ca-file --auto-tls --client-cert-auth --client-crl-file --client-cert-allowed-hostname --client-cert-allowed-cn --self-signed-cert-validity --cipher-suites --tls-min-version --tls-max-version --auth-token --auth-token-ttl --bcrypt-cost --auto-mtls --auto-auth --test-controls --quota-backend-bytes --max-txn-ops --max-request-bytes --max-concurrent-streams --auto-compaction-mode --auto-compaction-retention --compaction-batch-limit --compaction-sleep-interval --backend-batch-interval --backend-batch-limit --bootstrap-defrag-threshold-megabytes --snapshot-count --max-snapshots --max-wals --name --initial-advertise-peer-urls --initial-cluster --initial-cluster-token --initial-cluster-state --force-new-cluster --guard-membership --strict-reconfig-check --max-learners --election-timeout --heartbeat-interval --config-file --ready-file --log-level --log-format --log-outputs --logger --metrics --warning-apply-duration --warning-unary-request-duration --watch-progress-notify-interval --feature-gates --discovery-token --discovery-endpoints --discovery-srv --listen-peer-urls --peer-cert-file --peer-key-file --peer-client-cert-file --peer-client-key-file --peer-client-cert-auth --peer-trusted-ca-file --peer-auto-tls --peer-crl-file --peer-cert-allowed-cn --peer-cert-allowed-hostname --peer-skip-client-san-verification --raft-read-timeout --raft-write-timeout --snapshot-catchup-entries --corrupt-check-time --compact-hash-check-time --downgrade-check-time --initial-election-tick-advance --pre-vote --discovery-dial-timeout --discovery-request-timeout --discovery-keepalive-time --discovery-keepalive-timeout --discovery-insecure-transport --discovery-insecure-skip-tls-verify --discovery-cert --discovery-key --discovery-cacert --discovery-user --discovery-password --discovery-srv-name --discovery-fallback --client-cert-file --client-key-file --grpc-keepalive-min-time --socket-reuse-address --backend-bbolt-freelist-type --enable-pprof --enable-log-rotation --log-rotation-config-json --enable-distributed-tracing --distributed-tracing-address --distributed-tracing-service-name --distributed-tracing-instance-id --distributed-tracing-sampling-rate --v2-deprecation --cluster-active-size --cluster-remove-delay --cluster-sync-interval --config --force --max-result-buffer --max-retry-attempts --peer-heartbeat-interval --peer-election-timeout --retry-interval --snapshot --v --vv --help --version run cluster completion"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 1 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir|--wal-dir|--ephemeral|--seed|--from|--archive-path|--max-unpacked-size|--max-archive-entries|--unsafe-no-fsync|--memory-mlock|--port|--listen-client-urls|--advertise-client-urls|--listen-client-http-urls|--listen-metrics-urls|--enable-grpc-gateway|--cors|--host-whitelist|--socket-reuse-port|--grpc-keepalive-interval|--grpc-keepalive-timeout|--cert-file|--key-file|--trusted-ca-file|--auto-tls|--client-cert-auth|--client-crl-file|--client-cert-allowed-hostname|--client-cert-allowed-cn|--self-signed-cert-validity|--cipher-suites|--tls-min-version|--tls-max-version|--auth-token|--auth-token-ttl|--bcrypt-cost|--auto-mtls|--auto-auth|--test-controls|--quota-backend-bytes|--max-txn-ops|--max-request-bytes|--max-concurrent-streams|--auto-compaction-mode|--auto-compaction-retention|--compaction-batch-limit|--compaction-sleep-interval|--backend-batch-interval|--backend-batch-limit|--bootstrap-defrag-threshold-megabytes|--snapshot-count|--max-snapshots|--max-wals|--name|--initial-advertise-peer-urls|--initial-cluster|--initial-cluster-token|--initial-cluster-state|--force-new-cluster|--guard-membership|--strict-reconfig-check|--max-learners|--election-timeout|--heartbeat-interval|--config-file|--ready-file|--log-level|--log-format|--log-outputs|--logger|--metrics|--warning-apply-duration|--warning-unary-request-duration|--watch-progress-notify-interval|--feature-gates|--discovery-token|--discovery-endpoints|--discovery-srv|--listen-peer-urls|--peer-cert-file|--peer-key-file|--peer-client-cert-file|--peer-client-key-file|--peer-client-cert-auth|--peer-trusted-ca-file|--peer-auto-tls|--peer-crl-file|--peer-cert-allowed-cn|--peer-cert-allowed-hostname|--peer-skip-client-san-verification|--raft-read-timeout|--raft-write-timeout|--snapshot-catchup-entries|--corrupt-check-time|--compact-hash-check-time|--downgrade-check-time|--initial-election-tick-advance|--pre-vote|--discovery-dial-timeout|--discovery-request-timeout|--discovery-keepalive-time|--discovery-keepalive-timeout|--discovery-insecure-transport|--discovery-insecure-skip-tls-verify|--discovery-cert|--discovery-key|--discovery-cacert|--discovery-user|--discovery-password|--discovery-srv-name|--discovery-fallback|--client-cert-file|--client-key-file|--grpc-keepalive-min-time|--socket-reuse-address|--backend-bbolt-freelist-type|--enable-pprof|--enable-log-rotation|--log-rotation-config-json|--enable-distributed-tracing|--distributed-tracing-address|--distributed-tracing-service-name|--distributed-tracing-instance-id|--distributed-tracing-sampling-rate|--v2-deprecation|--cluster-active-size|--cluster-remove-delay|--cluster-sync-interval|--config|--force|--max-result-buffer|--max-retry-attempts|--peer-heartbeat-interval|--peer-election-timeout|--retry-interval|--snapshot|--v|--vv)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster)
            opts="-h --size --etcd --data-dir --seed --from --archive-path --max-unpacked-size --max-archive-entries --auto-auth --auto-mtls --ready-file --help status kill stop start pause resume isolate heal"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --size)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --etcd)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                --data-dir|--seed|--from|--archive-path|--max-unpacked-size|--max-archive-entries|--auto-auth|--auto-mtls|--ready-file)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__heal)
            opts="-w -h --data-dir --write-out --no-wait --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__isolate)
            opts="-w -h --data-dir --write-out --no-wait --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__kill)
            opts="-w -h --data-dir --write-out --no-wait --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__pause)
            opts="-w -h --data-dir --write-out --no-wait --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__resume)
            opts="-w -h --data-dir --write-out --no-wait --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__start)
            opts="-w -h --data-dir --write-out --no-wait --etcd --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                --etcd)
                    local oldifs
                    if [ -n "${IFS+x}" ]; then
                        oldifs="$IFS"
                    fi
                    IFS=$'\n'
                    COMPREPLY=($(compgen -f "${cur}"))
                    if [ -n "${oldifs+x}" ]; then
                        IFS="$oldifs"
                    fi
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o filenames
                    fi
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__status)
            opts="-w -h --data-dir --write-out --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__cluster__subcmd__stop)
            opts="-w -h --data-dir --write-out --no-wait --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                -w)
                    COMPREPLY=($(compgen -W "simple json" -- "${cur}"))
                    return 0
                    ;;
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__completion)
            opts="-h --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
        ekd__subcmd__run)
            opts="-h --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                *)
                    COMPREPLY=()
                    ;;
            esac
            COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
            return 0
            ;;
    esac
}

if [[ "${BASH_VERSINFO[0]}" -eq 4 && "${BASH_VERSINFO[1]}" -ge 4 || "${BASH_VERSINFO[0]}" -gt 4 ]]; then
    complete -F _ekd -o nosort -o bashdefault -o default ekd
else
    complete -F _ekd -o bashdefault -o default ekd
fi
# bash completion for ekd
_ekd_complete() {
    # COMP_WORDS keeps quotes and splits URLs, and eval would run the text, so split the line here.
    # Readline replaces only the end of the last word. `kept` is the length of the part before that.
    local line=${COMP_LINE:0:COMP_POINT} words=() word='' started='' quote='' kept=0 opened=0 char i
    for ((i = 0; i < ${#line}; i++)); do
        char=${line:i:1}
        if [[ $char == \\ && $quote != \' ]]; then
            i=$((i + 1)) char=${line:i:1}
            [[ $quote && $char == [^\$\`\"\\] ]] && word+=\\
            [[ $char == $'\n' ]] && continue
            word+=$char
        elif [[ $char == "$quote" ]]; then
            quote=''
        elif [[ $quote ]]; then
            word+=$char
        elif [[ $char == [\'\"] ]]; then
            quote=$char opened=${#word}
        elif [[ $char == [[:space:]] ]]; then
            [[ $started ]] && words+=("${word/#\~\//$HOME/}")
            word='' started='' kept=0
            continue
        else
            word+=$char
            if [[ $COMP_WORDBREAKS == *"$char"* ]]; then
                kept=${#word}
                [[ $char == @ ]] && kept=$((kept - 1))
            fi
        fi
        started=1
    done
    [[ $quote ]] && kept=$opened

    local answer directive candidate flag='' escape
    COMPREPLY=()
    answer=$("${words[0]}" __completeNoDesc "${words[@]:1}" "$word" 2>/dev/null </dev/null) || return 0
    directive=${answer##*:}
    [[ $word == -*=* ]] && flag=${word%%=*}=
    while IFS= read -r candidate; do
        [[ $candidate && $flag$candidate == "$word"* ]] || continue
        candidate=$flag$candidate
        candidate=${candidate:kept}
        case $quote in
        \') escape="'\\''" candidate=${candidate//\'/"$escape"} ;;
        \")
            for char in \\ \$ \` \"; do candidate=${candidate//"$char"/"\\$char"}; done
            escape='"\!"' candidate=${candidate//!/"$escape"}
            ;;
        *) [[ $candidate ]] && printf -v candidate %q "$candidate" ;;
        esac
        # Readline takes a quote at either end of the candidate for the opening or closing one.
        [[ $quote && $candidate == "$quote"* ]] && candidate=$quote$candidate
        [[ $quote && $candidate == *"$quote" ]] && candidate+=$quote
        COMPREPLY+=("$candidate")
    done <<<"${answer%:*}"
    case $directive in
    0) [[ $answer == :0 ]] && compopt -o default ;;
    6) compopt -o nospace ;;
    16) compopt -o dirnames ;;
    esac 2>/dev/null
    return 0
}
complete -F _ekd_complete ekd
