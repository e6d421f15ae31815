_ek__dump__logs() {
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
                cmd="ek__dump__logs"
                ;;
            *)
                ;;
        esac
    done

    case "${cmd}" in
        ek__dump__logs)
            opts="-w -V -h --wal-dir --start-snap --start-index --end-index --entry-type --stream-decoder --raw --all --from --to --key --prefix --write-out --no-mmap --k8s --encryption-config --show-secrets --archive-path --max-unpacked-size --max-archive-entries --version --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 1 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --wal-dir|--start-snap|--start-index|--end-index|--entry-type|--stream-decoder|--raw|--from|--to|--key|--prefix)
                    COMPREPLY=($(compgen -f "${cur}"))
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
                --encryption-config|--archive-path|--max-unpacked-size|--max-archive-entries)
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
    esac
}

if [[ "${BASH_VERSINFO[0]}" -eq 4 && "${BASH_VERSINFO[1]}" -ge 4 || "${BASH_VERSINFO[0]}" -gt 4 ]]; then
    complete -F _ek__dump__logs -o nosort -o bashdefault -o default ek-dump-logs
else
    complete -F _ek__dump__logs -o bashdefault -o default ek-dump-logs
fi
# bash completion for ek-dump-logs
_ek_dump_logs_complete() {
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
complete -F _ek_dump_logs_complete ek-dump-logs
