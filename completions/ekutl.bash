_ekutl() {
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
                cmd="ekutl"
                ;;
            ekutl,auth)
                cmd="ekutl__subcmd__auth"
                ;;
            ekutl,backup)
                cmd="ekutl__subcmd__backup"
                ;;
            ekutl,browse)
                cmd="ekutl__subcmd__browse"
                ;;
            ekutl,check)
                cmd="ekutl__subcmd__check"
                ;;
            ekutl,churn)
                cmd="ekutl__subcmd__churn"
                ;;
            ekutl,completion)
                cmd="ekutl__subcmd__completion"
                ;;
            ekutl,defrag)
                cmd="ekutl__subcmd__defrag"
                ;;
            ekutl,diff)
                cmd="ekutl__subcmd__diff"
                ;;
            ekutl,doctor)
                cmd="ekutl__subcmd__doctor"
                ;;
            ekutl,export)
                cmd="ekutl__subcmd__export"
                ;;
            ekutl,get)
                cmd="ekutl__subcmd__get"
                ;;
            ekutl,grep)
                cmd="ekutl__subcmd__grep"
                ;;
            ekutl,hashkv)
                cmd="ekutl__subcmd__hashkv"
                ;;
            ekutl,help)
                cmd="ekutl__subcmd__help"
                ;;
            ekutl,history)
                cmd="ekutl__subcmd__history"
                ;;
            ekutl,k8s)
                cmd="ekutl__subcmd__k8s"
                ;;
            ekutl,members)
                cmd="ekutl__subcmd__members"
                ;;
            ekutl,migrate)
                cmd="ekutl__subcmd__migrate"
                ;;
            ekutl,report)
                cmd="ekutl__subcmd__report"
                ;;
            ekutl,salvage)
                cmd="ekutl__subcmd__salvage"
                ;;
            ekutl,snap)
                cmd="ekutl__subcmd__snap"
                ;;
            ekutl,snapshot)
                cmd="ekutl__subcmd__snapshot"
                ;;
            ekutl,top)
                cmd="ekutl__subcmd__top"
                ;;
            ekutl,tree)
                cmd="ekutl__subcmd__tree"
                ;;
            ekutl,verify)
                cmd="ekutl__subcmd__verify"
                ;;
            ekutl,version)
                cmd="ekutl__subcmd__version"
                ;;
            ekutl__subcmd__auth,help)
                cmd="ekutl__subcmd__auth__subcmd__help"
                ;;
            ekutl__subcmd__auth,reset-root)
                cmd="ekutl__subcmd__auth__subcmd__reset__subcmd__root"
                ;;
            ekutl__subcmd__auth,show)
                cmd="ekutl__subcmd__auth__subcmd__show"
                ;;
            ekutl__subcmd__auth__subcmd__help,help)
                cmd="ekutl__subcmd__auth__subcmd__help__subcmd__help"
                ;;
            ekutl__subcmd__auth__subcmd__help,reset-root)
                cmd="ekutl__subcmd__auth__subcmd__help__subcmd__reset__subcmd__root"
                ;;
            ekutl__subcmd__auth__subcmd__help,show)
                cmd="ekutl__subcmd__auth__subcmd__help__subcmd__show"
                ;;
            ekutl__subcmd__backup,help)
                cmd="ekutl__subcmd__backup__subcmd__help"
                ;;
            ekutl__subcmd__backup,list)
                cmd="ekutl__subcmd__backup__subcmd__list"
                ;;
            ekutl__subcmd__backup,prune)
                cmd="ekutl__subcmd__backup__subcmd__prune"
                ;;
            ekutl__subcmd__backup,restore)
                cmd="ekutl__subcmd__backup__subcmd__restore"
                ;;
            ekutl__subcmd__backup,verify)
                cmd="ekutl__subcmd__backup__subcmd__verify"
                ;;
            ekutl__subcmd__backup__subcmd__help,help)
                cmd="ekutl__subcmd__backup__subcmd__help__subcmd__help"
                ;;
            ekutl__subcmd__backup__subcmd__help,list)
                cmd="ekutl__subcmd__backup__subcmd__help__subcmd__list"
                ;;
            ekutl__subcmd__backup__subcmd__help,prune)
                cmd="ekutl__subcmd__backup__subcmd__help__subcmd__prune"
                ;;
            ekutl__subcmd__backup__subcmd__help,restore)
                cmd="ekutl__subcmd__backup__subcmd__help__subcmd__restore"
                ;;
            ekutl__subcmd__backup__subcmd__help,verify)
                cmd="ekutl__subcmd__backup__subcmd__help__subcmd__verify"
                ;;
            ekutl__subcmd__check,help)
                cmd="ekutl__subcmd__check__subcmd__help"
                ;;
            ekutl__subcmd__check,v2store)
                cmd="ekutl__subcmd__check__subcmd__v2store"
                ;;
            ekutl__subcmd__check__subcmd__help,help)
                cmd="ekutl__subcmd__check__subcmd__help__subcmd__help"
                ;;
            ekutl__subcmd__check__subcmd__help,v2store)
                cmd="ekutl__subcmd__check__subcmd__help__subcmd__v2store"
                ;;
            ekutl__subcmd__help,auth)
                cmd="ekutl__subcmd__help__subcmd__auth"
                ;;
            ekutl__subcmd__help,backup)
                cmd="ekutl__subcmd__help__subcmd__backup"
                ;;
            ekutl__subcmd__help,browse)
                cmd="ekutl__subcmd__help__subcmd__browse"
                ;;
            ekutl__subcmd__help,check)
                cmd="ekutl__subcmd__help__subcmd__check"
                ;;
            ekutl__subcmd__help,churn)
                cmd="ekutl__subcmd__help__subcmd__churn"
                ;;
            ekutl__subcmd__help,completion)
                cmd="ekutl__subcmd__help__subcmd__completion"
                ;;
            ekutl__subcmd__help,defrag)
                cmd="ekutl__subcmd__help__subcmd__defrag"
                ;;
            ekutl__subcmd__help,diff)
                cmd="ekutl__subcmd__help__subcmd__diff"
                ;;
            ekutl__subcmd__help,doctor)
                cmd="ekutl__subcmd__help__subcmd__doctor"
                ;;
            ekutl__subcmd__help,export)
                cmd="ekutl__subcmd__help__subcmd__export"
                ;;
            ekutl__subcmd__help,get)
                cmd="ekutl__subcmd__help__subcmd__get"
                ;;
            ekutl__subcmd__help,grep)
                cmd="ekutl__subcmd__help__subcmd__grep"
                ;;
            ekutl__subcmd__help,hashkv)
                cmd="ekutl__subcmd__help__subcmd__hashkv"
                ;;
            ekutl__subcmd__help,help)
                cmd="ekutl__subcmd__help__subcmd__help"
                ;;
            ekutl__subcmd__help,history)
                cmd="ekutl__subcmd__help__subcmd__history"
                ;;
            ekutl__subcmd__help,k8s)
                cmd="ekutl__subcmd__help__subcmd__k8s"
                ;;
            ekutl__subcmd__help,members)
                cmd="ekutl__subcmd__help__subcmd__members"
                ;;
            ekutl__subcmd__help,migrate)
                cmd="ekutl__subcmd__help__subcmd__migrate"
                ;;
            ekutl__subcmd__help,report)
                cmd="ekutl__subcmd__help__subcmd__report"
                ;;
            ekutl__subcmd__help,salvage)
                cmd="ekutl__subcmd__help__subcmd__salvage"
                ;;
            ekutl__subcmd__help,snap)
                cmd="ekutl__subcmd__help__subcmd__snap"
                ;;
            ekutl__subcmd__help,snapshot)
                cmd="ekutl__subcmd__help__subcmd__snapshot"
                ;;
            ekutl__subcmd__help,top)
                cmd="ekutl__subcmd__help__subcmd__top"
                ;;
            ekutl__subcmd__help,tree)
                cmd="ekutl__subcmd__help__subcmd__tree"
                ;;
            ekutl__subcmd__help,verify)
                cmd="ekutl__subcmd__help__subcmd__verify"
                ;;
            ekutl__subcmd__help,version)
                cmd="ekutl__subcmd__help__subcmd__version"
                ;;
            ekutl__subcmd__help__subcmd__auth,reset-root)
                cmd="ekutl__subcmd__help__subcmd__auth__subcmd__reset__subcmd__root"
                ;;
            ekutl__subcmd__help__subcmd__auth,show)
                cmd="ekutl__subcmd__help__subcmd__auth__subcmd__show"
                ;;
            ekutl__subcmd__help__subcmd__backup,list)
                cmd="ekutl__subcmd__help__subcmd__backup__subcmd__list"
                ;;
            ekutl__subcmd__help__subcmd__backup,prune)
                cmd="ekutl__subcmd__help__subcmd__backup__subcmd__prune"
                ;;
            ekutl__subcmd__help__subcmd__backup,restore)
                cmd="ekutl__subcmd__help__subcmd__backup__subcmd__restore"
                ;;
            ekutl__subcmd__help__subcmd__backup,verify)
                cmd="ekutl__subcmd__help__subcmd__backup__subcmd__verify"
                ;;
            ekutl__subcmd__help__subcmd__check,v2store)
                cmd="ekutl__subcmd__help__subcmd__check__subcmd__v2store"
                ;;
            ekutl__subcmd__help__subcmd__k8s,audit)
                cmd="ekutl__subcmd__help__subcmd__k8s__subcmd__audit"
                ;;
            ekutl__subcmd__help__subcmd__k8s,decode)
                cmd="ekutl__subcmd__help__subcmd__k8s__subcmd__decode"
                ;;
            ekutl__subcmd__help__subcmd__k8s,manifests)
                cmd="ekutl__subcmd__help__subcmd__k8s__subcmd__manifests"
                ;;
            ekutl__subcmd__help__subcmd__snapshot,restore)
                cmd="ekutl__subcmd__help__subcmd__snapshot__subcmd__restore"
                ;;
            ekutl__subcmd__help__subcmd__snapshot,status)
                cmd="ekutl__subcmd__help__subcmd__snapshot__subcmd__status"
                ;;
            ekutl__subcmd__k8s,audit)
                cmd="ekutl__subcmd__k8s__subcmd__audit"
                ;;
            ekutl__subcmd__k8s,decode)
                cmd="ekutl__subcmd__k8s__subcmd__decode"
                ;;
            ekutl__subcmd__k8s,help)
                cmd="ekutl__subcmd__k8s__subcmd__help"
                ;;
            ekutl__subcmd__k8s,manifests)
                cmd="ekutl__subcmd__k8s__subcmd__manifests"
                ;;
            ekutl__subcmd__k8s__subcmd__help,audit)
                cmd="ekutl__subcmd__k8s__subcmd__help__subcmd__audit"
                ;;
            ekutl__subcmd__k8s__subcmd__help,decode)
                cmd="ekutl__subcmd__k8s__subcmd__help__subcmd__decode"
                ;;
            ekutl__subcmd__k8s__subcmd__help,help)
                cmd="ekutl__subcmd__k8s__subcmd__help__subcmd__help"
                ;;
            ekutl__subcmd__k8s__subcmd__help,manifests)
                cmd="ekutl__subcmd__k8s__subcmd__help__subcmd__manifests"
                ;;
            ekutl__subcmd__snapshot,help)
                cmd="ekutl__subcmd__snapshot__subcmd__help"
                ;;
            ekutl__subcmd__snapshot,restore)
                cmd="ekutl__subcmd__snapshot__subcmd__restore"
                ;;
            ekutl__subcmd__snapshot,status)
                cmd="ekutl__subcmd__snapshot__subcmd__status"
                ;;
            ekutl__subcmd__snapshot__subcmd__help,help)
                cmd="ekutl__subcmd__snapshot__subcmd__help__subcmd__help"
                ;;
            ekutl__subcmd__snapshot__subcmd__help,restore)
                cmd="ekutl__subcmd__snapshot__subcmd__help__subcmd__restore"
                ;;
            ekutl__subcmd__snapshot__subcmd__help,status)
                cmd="ekutl__subcmd__snapshot__subcmd__help__subcmd__status"
                ;;
            *)
                ;;
        esac
    done

    case "${cmd}" in
        ekutl)
            opts="-w -h -V --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help --version snapshot backup check defrag hashkv migrate members snap verify get browse tree grep top churn history diff export report k8s doctor salvage auth version completion help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 1 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__auth)
            opts="-w -h --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help show reset-root help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__auth__subcmd__help)
            opts="show reset-root help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__auth__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__auth__subcmd__help__subcmd__reset__subcmd__root)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__auth__subcmd__help__subcmd__show)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__auth__subcmd__reset__subcmd__root)
            opts="-w -h --out --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --out|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__auth__subcmd__show)
            opts="-w -h --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__backup)
            opts="-w -h --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help list restore verify prune help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__backup__subcmd__help)
            opts="list restore verify prune help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__backup__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__backup__subcmd__help__subcmd__list)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__backup__subcmd__help__subcmd__prune)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__backup__subcmd__help__subcmd__restore)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__backup__subcmd__help__subcmd__verify)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__backup__subcmd__list)
            opts="-w -h --max-age --chain --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --max-age|--chain|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__backup__subcmd__prune)
            opts="-w -h --keep --keep-for --dry-run --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --keep|--keep-for|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__backup__subcmd__restore)
            opts="-w -h --out --to-rev --to-time --min-lease-ttl --chain --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --out|--to-rev|--to-time|--min-lease-ttl|--chain|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__backup__subcmd__verify)
            opts="-w -h --chain --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --chain|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__browse)
            opts="-w -h --prefix --exact-key --namespace --resource --k8s-root --delimiter --encryption-config --show-secrets --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--delimiter|--encryption-config|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__check)
            opts="-w -h --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help v2store help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__check__subcmd__help)
            opts="v2store help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__check__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__check__subcmd__help__subcmd__v2store)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__check__subcmd__v2store)
            opts="-w -h --data-dir --wal-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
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
                --wal-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__churn)
            opts="-w -h --by --prefix --exact-key --namespace --resource --k8s-root --depth --delimiter --limit --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --by|--prefix|--exact-key|--namespace|--resource|--k8s-root|--depth|--delimiter|--limit|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__completion)
            opts="-w -h --write-out --timeout --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--timeout|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__defrag)
            opts="-w -h --data-dir --write-out --timeout --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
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
                --write-out|-w|--timeout|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__diff)
            opts="-w -h --rev-a --rev-b --prefix --exact-key --namespace --resource --k8s-root --strict --values --summary --encryption-config --show-secrets --replay --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --rev-a|--rev-b|--prefix|--exact-key|--namespace|--resource|--k8s-root|--encryption-config|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__doctor)
            opts="-w -h --etcd-version --quorum-lost --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --etcd-version|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__export)
            opts="-w -h --prefix --exact-key --namespace --resource --k8s-root --rev --deleted --encryption-config --strict --out --from-wal --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--rev|--encryption-config|--out|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__get)
            opts="-w -h --order --sort-by --limit --prefix --from-key --rev --keys-only --count-only --print-value-only --min-create-rev --max-create-rev --min-mod-rev --max-mod-rev --hex --replay --wal-dir --deleted --from-wal --encryption-config --show-secrets --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --order|--sort-by|--limit|--rev|--min-create-rev|--max-create-rev|--min-mod-rev|--max-mod-rev|--wal-dir|--encryption-config|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__grep)
            opts="-e -F -E -i -x -v -l -o -c -q -m -w -h --regexp --fixed-strings --extended-regexp --ignore-case --word-regexp --line-regexp --in --invert-match --keys-only --only-matching --count --quiet --max-count --strict --rev --prefix --exact-key --namespace --resource --k8s-root --encryption-config --show-secrets --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --regexp|-e)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --in)
                    COMPREPLY=($(compgen -W "keys values" -- "${cur}"))
                    return 0
                    ;;
                --max-count|-m|--rev|--prefix|--exact-key|--namespace|--resource|--k8s-root|--encryption-config|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__hashkv)
            opts="-w -h --rev --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --rev|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__help)
            opts="snapshot backup check defrag hashkv migrate members snap verify get browse tree grep top churn history diff export report k8s doctor salvage auth version completion help"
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
        ekutl__subcmd__help__subcmd__auth)
            opts="show reset-root"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__auth__subcmd__reset__subcmd__root)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__auth__subcmd__show)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__backup)
            opts="list restore verify prune"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__backup__subcmd__list)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__backup__subcmd__prune)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__backup__subcmd__restore)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__backup__subcmd__verify)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__browse)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__check)
            opts="v2store"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__check__subcmd__v2store)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__churn)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__completion)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__defrag)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__diff)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__doctor)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__export)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__get)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__grep)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__hashkv)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__history)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__k8s)
            opts="manifests audit decode"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__k8s__subcmd__audit)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__k8s__subcmd__decode)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__k8s__subcmd__manifests)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__members)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__migrate)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__report)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__salvage)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__snap)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__snapshot)
            opts="restore status"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__snapshot__subcmd__restore)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__snapshot__subcmd__status)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__help__subcmd__top)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__tree)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__verify)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__help__subcmd__version)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__history)
            opts="-w -h --diff --decode --prefix --exact-key --namespace --resource --k8s-root --encryption-config --show-secrets --from-wal --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--encryption-config|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__k8s)
            opts="-w -h --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help manifests audit decode help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__k8s__subcmd__audit)
            opts="-w -h --prefix --exact-key --namespace --resource --k8s-root --rev --encryption-config --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--rev|--encryption-config|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__k8s__subcmd__decode)
            opts="-w -h --etcd-key --encryption-config --show-secrets --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --etcd-key|--encryption-config|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__k8s__subcmd__help)
            opts="manifests audit decode help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__k8s__subcmd__help__subcmd__audit)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__k8s__subcmd__help__subcmd__decode)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__k8s__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__k8s__subcmd__help__subcmd__manifests)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__k8s__subcmd__manifests)
            opts="-w -h --prefix --exact-key --namespace --resource --k8s-root --rev --encryption-config --show-secrets --skip-secrets --skip-unreadable --no-dependencies --only-dependencies --verbose --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--rev|--encryption-config|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__members)
            opts="-w -h --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__migrate)
            opts="-w -h --data-dir --target-version --force --dry-run --wal-dir --write-out --timeout --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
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
                --target-version)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --wal-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --write-out|-w|--timeout|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__report)
            opts="-w -h --out --delimiter --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --out|--delimiter|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__salvage)
            opts="-w -h --out --base --include-uncommitted --to-rev --etcd-version --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --out|--base|--to-rev|--etcd-version|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__snap)
            opts="-w -h --data --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__snapshot)
            opts="-w -h --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help restore status help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__snapshot__subcmd__help)
            opts="restore status help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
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
        ekutl__subcmd__snapshot__subcmd__help__subcmd__help)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__snapshot__subcmd__help__subcmd__restore)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__snapshot__subcmd__help__subcmd__status)
            opts=""
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 4 ]] ; then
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
        ekutl__subcmd__snapshot__subcmd__restore)
            opts="-w -h --bump-revision --data-dir --initial-advertise-peer-urls --initial-cluster --initial-cluster-token --initial-memory-map-size --mark-compacted --name --skip-hash-check --wal-dir --member --out --source-wal-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --bump-revision)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --data-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --initial-advertise-peer-urls|--initial-cluster|--initial-cluster-token|--initial-memory-map-size|--name)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --wal-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --member|--out)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --source-wal-dir)
                    COMPREPLY=()
                    if [[ "${BASH_VERSINFO[0]}" -ge 4 ]]; then
                        compopt -o plusdirs
                    fi
                    return 0
                    ;;
                --timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__snapshot__subcmd__status)
            opts="-w -h --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__top)
            opts="-w -h --by --prefix --exact-key --namespace --resource --k8s-root --depth --delimiter --limit --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --by|--prefix|--exact-key|--namespace|--resource|--k8s-root|--depth|--delimiter|--limit|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__tree)
            opts="-w -h --depth --count --delimiter --rev --prefix --exact-key --namespace --resource --k8s-root --replay --wal-dir --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --depth|--delimiter|--rev|--prefix|--exact-key|--namespace|--resource|--k8s-root|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__verify)
            opts="-w -h --as --wal-dir --all --data-dir --timeout --write-out --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --as|--wal-dir|--data-dir|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ekutl__subcmd__version)
            opts="-w -h --write-out --timeout --no-mmap --strict-exit --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--timeout|--archive-path|--max-unpacked-size|--max-archive-entries)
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
    complete -F _ekutl -o nosort -o bashdefault -o default ekutl
else
    complete -F _ekutl -o bashdefault -o default ekutl
fi
# bash completion for ekutl
_ekutl_complete() {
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
complete -F _ekutl_complete ekutl
