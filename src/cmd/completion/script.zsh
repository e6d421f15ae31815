#compdef %NAME%
_%NAME%() {
    local answer line expl current=$PREFIX
    local -a typed lines described plain suffix
    typed=("${(@Q)words[1,CURRENT-1]}")
    typed=("${(@)typed/#\~\//$HOME/}")
    [[ $compstate[quote] == [\'\"] ]] && current=$compstate[quote]$PREFIX$compstate[quote]
    answer=$("$typed[1]" __complete "${(@)typed[2,-1]}" "${(Q)current}" 2>/dev/null </dev/null) || return 1
    lines=("${(@f)answer}")
    compset -P 1 '-*='
    for line in "${(@)lines[1,-2]}"; do
        if [[ $line == *$'\t'* ]]; then
            described+=("${line/$'\t'/:}")
        else
            plain+=("$line")
        fi
    done
    [[ $lines[-1] == :6 ]] && suffix=(-S '')
    if (( $#described )); then
        described+=("${plain[@]}")
        _describe '%NAME%' described
    elif (( $#plain )); then
        _wanted values expl value compadd "${suffix[@]}" -a plain
    elif [[ $lines[-1] == :16 ]]; then
        _files -/
    else
        [[ $lines[-1] == :0 ]] && _files
    fi
}
if [[ $funcstack[1] == _%NAME% ]]; then
    _%NAME% "$@"
else
    compdef _%NAME% %NAME%
fi
