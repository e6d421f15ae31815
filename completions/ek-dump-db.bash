_ek__dump__db() {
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
                cmd="ek__dump__db"
                ;;
            ek__dump__db,buckets)
                cmd="ek__dump__db__subcmd__buckets"
                ;;
            ek__dump__db,check)
                cmd="ek__dump__db__subcmd__check"
                ;;
            ek__dump__db,completion)
                cmd="ek__dump__db__subcmd__completion"
                ;;
            ek__dump__db,dump)
                cmd="ek__dump__db__subcmd__dump"
                ;;
            ek__dump__db,get)
                cmd="ek__dump__db__subcmd__get"
                ;;
            ek__dump__db,hash)
                cmd="ek__dump__db__subcmd__hash"
                ;;
            ek__dump__db,help)
                cmd="ek__dump__db__subcmd__help"
                ;;
            ek__dump__db,info)
                cmd="ek__dump__db__subcmd__info"
                ;;
            ek__dump__db,inspect)
                cmd="ek__dump__db__subcmd__inspect"
                ;;
            ek__dump__db,iterate-bucket)
                cmd="ek__dump__db__subcmd__iterate__subcmd__bucket"
                ;;
            ek__dump__db,keys)
                cmd="ek__dump__db__subcmd__keys"
                ;;
            ek__dump__db,list-bucket)
                cmd="ek__dump__db__subcmd__list__subcmd__bucket"
                ;;
            ek__dump__db,page)
                cmd="ek__dump__db__subcmd__page"
                ;;
            ek__dump__db,page-item)
                cmd="ek__dump__db__subcmd__page__subcmd__item"
                ;;
            ek__dump__db,pages)
                cmd="ek__dump__db__subcmd__pages"
                ;;
            ek__dump__db,scan-keys)
                cmd="ek__dump__db__subcmd__scan__subcmd__keys"
                ;;
            ek__dump__db,stats)
                cmd="ek__dump__db__subcmd__stats"
                ;;
            ek__dump__db,version)
                cmd="ek__dump__db__subcmd__version"
                ;;
            ek__dump__db__subcmd__help,buckets)
                cmd="ek__dump__db__subcmd__help__subcmd__buckets"
                ;;
            ek__dump__db__subcmd__help,check)
                cmd="ek__dump__db__subcmd__help__subcmd__check"
                ;;
            ek__dump__db__subcmd__help,completion)
                cmd="ek__dump__db__subcmd__help__subcmd__completion"
                ;;
            ek__dump__db__subcmd__help,dump)
                cmd="ek__dump__db__subcmd__help__subcmd__dump"
                ;;
            ek__dump__db__subcmd__help,get)
                cmd="ek__dump__db__subcmd__help__subcmd__get"
                ;;
            ek__dump__db__subcmd__help,hash)
                cmd="ek__dump__db__subcmd__help__subcmd__hash"
                ;;
            ek__dump__db__subcmd__help,help)
                cmd="ek__dump__db__subcmd__help__subcmd__help"
                ;;
            ek__dump__db__subcmd__help,info)
                cmd="ek__dump__db__subcmd__help__subcmd__info"
                ;;
            ek__dump__db__subcmd__help,inspect)
                cmd="ek__dump__db__subcmd__help__subcmd__inspect"
                ;;
            ek__dump__db__subcmd__help,iterate-bucket)
                cmd="ek__dump__db__subcmd__help__subcmd__iterate__subcmd__bucket"
                ;;
            ek__dump__db__subcmd__help,keys)
                cmd="ek__dump__db__subcmd__help__subcmd__keys"
                ;;
            ek__dump__db__subcmd__help,list-bucket)
                cmd="ek__dump__db__subcmd__help__subcmd__list__subcmd__bucket"
                ;;
            ek__dump__db__subcmd__help,page)
                cmd="ek__dump__db__subcmd__help__subcmd__page"
                ;;
            ek__dump__db__subcmd__help,page-item)
                cmd="ek__dump__db__subcmd__help__subcmd__page__subcmd__item"
                ;;
            ek__dump__db__subcmd__help,pages)
                cmd="ek__dump__db__subcmd__help__subcmd__pages"
                ;;
            ek__dump__db__subcmd__help,scan-keys)
                cmd="ek__dump__db__subcmd__help__subcmd__scan__subcmd__keys"
                ;;
            ek__dump__db__subcmd__help,stats)
                cmd="ek__dump__db__subcmd__help__subcmd__stats"
                ;;
            ek__dump__db__subcmd__help,version)
                cmd="ek__dump__db__subcmd__help__subcmd__version"
                ;;
            *)
                ;;
        esac
    done

    case "${cmd}" in
        ek__dump__db)
            opts="-w -h -V --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help --version list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version completion help"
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
        ek__subcmd__dump__subcmd__db__subcmd__buckets)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__check)
            opts="-w -h --from-page --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --from-page|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__completion)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__dump)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__get)
            opts="-w -h --format --parse-format --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --format|--parse-format|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__hash)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__help)
            opts="list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version completion help"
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__buckets)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__check)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__completion)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__dump)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__get)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__hash)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__help)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__info)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__inspect)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__iterate__subcmd__bucket)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__keys)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__list__subcmd__bucket)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__page)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__page__subcmd__item)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__pages)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__scan__subcmd__keys)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__stats)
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
        ek__subcmd__dump__subcmd__db__subcmd__help__subcmd__version)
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
        ek__subcmd__dump__subcmd__db__subcmd__info)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__inspect)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__iterate__subcmd__bucket)
            opts="-w -h --decode --limit --k8s --encryption-config --show-secrets --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --limit|--encryption-config|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__keys)
            opts="-f -w -h --format --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --format|-f|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__list__subcmd__bucket)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__page)
            opts="-w -h --all --format-value --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --format-value|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__page__subcmd__item)
            opts="-w -h --format --key-only --value-only --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --format|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__pages)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__scan__subcmd__keys)
            opts="-w -h --k8s --encryption-config --show-secrets --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --encryption-config|--timeout|--write-out|-w|--archive-path|--max-unpacked-size|--max-archive-entries)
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
        ek__subcmd__dump__subcmd__db__subcmd__stats)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
        ek__subcmd__dump__subcmd__db__subcmd__version)
            opts="-w -h --timeout --no-mmap --write-out --archive-path --max-unpacked-size --max-archive-entries --help"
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
    esac
}

if [[ "${BASH_VERSINFO[0]}" -eq 4 && "${BASH_VERSINFO[1]}" -ge 4 || "${BASH_VERSINFO[0]}" -gt 4 ]]; then
    complete -F _ek__dump__db -o nosort -o bashdefault -o default ek-dump-db
else
    complete -F _ek__dump__db -o bashdefault -o default ek-dump-db
fi
# bash completion for ek-dump-db
_ek_dump_db_complete() {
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
complete -F _ek_dump_db_complete ek-dump-db
