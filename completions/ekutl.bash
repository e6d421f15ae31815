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
    answer=$("${_etcdkit_program:-${words[0]}}" __completeNoDesc "${words[@]:1}" "$word" 2>/dev/null </dev/null) || return 0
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

# For an alias: complete -F _ekutl ALIAS
_ekutl() { _etcdkit_program=ekutl _ekutl_complete; }
