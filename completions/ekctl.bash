_ekctl() {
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
                cmd="ekctl"
                ;;
            ekctl,alarm)
                cmd="ekctl__subcmd__alarm"
                ;;
            ekctl,auth)
                cmd="ekctl__subcmd__auth"
                ;;
            ekctl,backup)
                cmd="ekctl__subcmd__backup"
                ;;
            ekctl,bench)
                cmd="ekctl__subcmd__bench"
                ;;
            ekctl,browse)
                cmd="ekctl__subcmd__browse"
                ;;
            ekctl,check)
                cmd="ekctl__subcmd__check"
                ;;
            ekctl,compaction)
                cmd="ekctl__subcmd__compaction"
                ;;
            ekctl,completion)
                cmd="ekctl__subcmd__completion"
                ;;
            ekctl,context)
                cmd="ekctl__subcmd__context"
                ;;
            ekctl,cp)
                cmd="ekctl__subcmd__cp"
                ;;
            ekctl,defrag)
                cmd="ekctl__subcmd__defrag"
                ;;
            ekctl,del)
                cmd="ekctl__subcmd__del"
                ;;
            ekctl,diff)
                cmd="ekctl__subcmd__diff"
                ;;
            ekctl,doctor)
                cmd="ekctl__subcmd__doctor"
                ;;
            ekctl,downgrade)
                cmd="ekctl__subcmd__downgrade"
                ;;
            ekctl,edit)
                cmd="ekctl__subcmd__edit"
                ;;
            ekctl,elect)
                cmd="ekctl__subcmd__elect"
                ;;
            ekctl,endpoint)
                cmd="ekctl__subcmd__endpoint"
                ;;
            ekctl,export)
                cmd="ekctl__subcmd__export"
                ;;
            ekctl,get)
                cmd="ekctl__subcmd__get"
                ;;
            ekctl,grep)
                cmd="ekctl__subcmd__grep"
                ;;
            ekctl,help)
                cmd="ekctl__subcmd__help"
                ;;
            ekctl,history)
                cmd="ekctl__subcmd__history"
                ;;
            ekctl,import)
                cmd="ekctl__subcmd__import"
                ;;
            ekctl,k8s)
                cmd="ekctl__subcmd__k8s"
                ;;
            ekctl,lease)
                cmd="ekctl__subcmd__lease"
                ;;
            ekctl,lock)
                cmd="ekctl__subcmd__lock"
                ;;
            ekctl,make-mirror)
                cmd="ekctl__subcmd__make__subcmd__mirror"
                ;;
            ekctl,member)
                cmd="ekctl__subcmd__member"
                ;;
            ekctl,move-leader)
                cmd="ekctl__subcmd__move__subcmd__leader"
                ;;
            ekctl,mv)
                cmd="ekctl__subcmd__mv"
                ;;
            ekctl,options)
                cmd="ekctl__subcmd__options"
                ;;
            ekctl,put)
                cmd="ekctl__subcmd__put"
                ;;
            ekctl,revert)
                cmd="ekctl__subcmd__revert"
                ;;
            ekctl,role)
                cmd="ekctl__subcmd__role"
                ;;
            ekctl,snapshot)
                cmd="ekctl__subcmd__snapshot"
                ;;
            ekctl,top)
                cmd="ekctl__subcmd__top"
                ;;
            ekctl,tree)
                cmd="ekctl__subcmd__tree"
                ;;
            ekctl,txn)
                cmd="ekctl__subcmd__txn"
                ;;
            ekctl,user)
                cmd="ekctl__subcmd__user"
                ;;
            ekctl,version)
                cmd="ekctl__subcmd__version"
                ;;
            ekctl,watch)
                cmd="ekctl__subcmd__watch"
                ;;
            ekctl__subcmd__alarm,disarm)
                cmd="ekctl__subcmd__alarm__subcmd__disarm"
                ;;
            ekctl__subcmd__alarm,help)
                cmd="ekctl__subcmd__alarm__subcmd__help"
                ;;
            ekctl__subcmd__alarm,list)
                cmd="ekctl__subcmd__alarm__subcmd__list"
                ;;
            ekctl__subcmd__alarm__subcmd__help,disarm)
                cmd="ekctl__subcmd__alarm__subcmd__help__subcmd__disarm"
                ;;
            ekctl__subcmd__alarm__subcmd__help,help)
                cmd="ekctl__subcmd__alarm__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__alarm__subcmd__help,list)
                cmd="ekctl__subcmd__alarm__subcmd__help__subcmd__list"
                ;;
            ekctl__subcmd__auth,disable)
                cmd="ekctl__subcmd__auth__subcmd__disable"
                ;;
            ekctl__subcmd__auth,enable)
                cmd="ekctl__subcmd__auth__subcmd__enable"
                ;;
            ekctl__subcmd__auth,help)
                cmd="ekctl__subcmd__auth__subcmd__help"
                ;;
            ekctl__subcmd__auth,status)
                cmd="ekctl__subcmd__auth__subcmd__status"
                ;;
            ekctl__subcmd__auth__subcmd__help,disable)
                cmd="ekctl__subcmd__auth__subcmd__help__subcmd__disable"
                ;;
            ekctl__subcmd__auth__subcmd__help,enable)
                cmd="ekctl__subcmd__auth__subcmd__help__subcmd__enable"
                ;;
            ekctl__subcmd__auth__subcmd__help,help)
                cmd="ekctl__subcmd__auth__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__auth__subcmd__help,status)
                cmd="ekctl__subcmd__auth__subcmd__help__subcmd__status"
                ;;
            ekctl__subcmd__backup,help)
                cmd="ekctl__subcmd__backup__subcmd__help"
                ;;
            ekctl__subcmd__backup,run)
                cmd="ekctl__subcmd__backup__subcmd__run"
                ;;
            ekctl__subcmd__backup__subcmd__help,help)
                cmd="ekctl__subcmd__backup__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__backup__subcmd__help,run)
                cmd="ekctl__subcmd__backup__subcmd__help__subcmd__run"
                ;;
            ekctl__subcmd__bench,help)
                cmd="ekctl__subcmd__bench__subcmd__help"
                ;;
            ekctl__subcmd__bench,lease-keepalive)
                cmd="ekctl__subcmd__bench__subcmd__lease__subcmd__keepalive"
                ;;
            ekctl__subcmd__bench,put)
                cmd="ekctl__subcmd__bench__subcmd__put"
                ;;
            ekctl__subcmd__bench,range)
                cmd="ekctl__subcmd__bench__subcmd__range"
                ;;
            ekctl__subcmd__bench,stm)
                cmd="ekctl__subcmd__bench__subcmd__stm"
                ;;
            ekctl__subcmd__bench,txn-mixed)
                cmd="ekctl__subcmd__bench__subcmd__txn__subcmd__mixed"
                ;;
            ekctl__subcmd__bench,txn-put)
                cmd="ekctl__subcmd__bench__subcmd__txn__subcmd__put"
                ;;
            ekctl__subcmd__bench,watch)
                cmd="ekctl__subcmd__bench__subcmd__watch"
                ;;
            ekctl__subcmd__bench,watch-latency)
                cmd="ekctl__subcmd__bench__subcmd__watch__subcmd__latency"
                ;;
            ekctl__subcmd__bench__subcmd__help,help)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__bench__subcmd__help,lease-keepalive)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__lease__subcmd__keepalive"
                ;;
            ekctl__subcmd__bench__subcmd__help,put)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__put"
                ;;
            ekctl__subcmd__bench__subcmd__help,range)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__range"
                ;;
            ekctl__subcmd__bench__subcmd__help,stm)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__stm"
                ;;
            ekctl__subcmd__bench__subcmd__help,txn-mixed)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__txn__subcmd__mixed"
                ;;
            ekctl__subcmd__bench__subcmd__help,txn-put)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__txn__subcmd__put"
                ;;
            ekctl__subcmd__bench__subcmd__help,watch)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__watch"
                ;;
            ekctl__subcmd__bench__subcmd__help,watch-latency)
                cmd="ekctl__subcmd__bench__subcmd__help__subcmd__watch__subcmd__latency"
                ;;
            ekctl__subcmd__check,datascale)
                cmd="ekctl__subcmd__check__subcmd__datascale"
                ;;
            ekctl__subcmd__check,disk)
                cmd="ekctl__subcmd__check__subcmd__disk"
                ;;
            ekctl__subcmd__check,help)
                cmd="ekctl__subcmd__check__subcmd__help"
                ;;
            ekctl__subcmd__check,perf)
                cmd="ekctl__subcmd__check__subcmd__perf"
                ;;
            ekctl__subcmd__check__subcmd__help,datascale)
                cmd="ekctl__subcmd__check__subcmd__help__subcmd__datascale"
                ;;
            ekctl__subcmd__check__subcmd__help,disk)
                cmd="ekctl__subcmd__check__subcmd__help__subcmd__disk"
                ;;
            ekctl__subcmd__check__subcmd__help,help)
                cmd="ekctl__subcmd__check__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__check__subcmd__help,perf)
                cmd="ekctl__subcmd__check__subcmd__help__subcmd__perf"
                ;;
            ekctl__subcmd__context,add)
                cmd="ekctl__subcmd__context__subcmd__add"
                ;;
            ekctl__subcmd__context,help)
                cmd="ekctl__subcmd__context__subcmd__help"
                ;;
            ekctl__subcmd__context,import)
                cmd="ekctl__subcmd__context__subcmd__import"
                ;;
            ekctl__subcmd__context,list)
                cmd="ekctl__subcmd__context__subcmd__list"
                ;;
            ekctl__subcmd__context,remove)
                cmd="ekctl__subcmd__context__subcmd__remove"
                ;;
            ekctl__subcmd__context,show)
                cmd="ekctl__subcmd__context__subcmd__show"
                ;;
            ekctl__subcmd__context,use)
                cmd="ekctl__subcmd__context__subcmd__use"
                ;;
            ekctl__subcmd__context__subcmd__help,add)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__add"
                ;;
            ekctl__subcmd__context__subcmd__help,help)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__context__subcmd__help,import)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__import"
                ;;
            ekctl__subcmd__context__subcmd__help,list)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__list"
                ;;
            ekctl__subcmd__context__subcmd__help,remove)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__remove"
                ;;
            ekctl__subcmd__context__subcmd__help,show)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__show"
                ;;
            ekctl__subcmd__context__subcmd__help,use)
                cmd="ekctl__subcmd__context__subcmd__help__subcmd__use"
                ;;
            ekctl__subcmd__downgrade,cancel)
                cmd="ekctl__subcmd__downgrade__subcmd__cancel"
                ;;
            ekctl__subcmd__downgrade,enable)
                cmd="ekctl__subcmd__downgrade__subcmd__enable"
                ;;
            ekctl__subcmd__downgrade,help)
                cmd="ekctl__subcmd__downgrade__subcmd__help"
                ;;
            ekctl__subcmd__downgrade,validate)
                cmd="ekctl__subcmd__downgrade__subcmd__validate"
                ;;
            ekctl__subcmd__downgrade__subcmd__help,cancel)
                cmd="ekctl__subcmd__downgrade__subcmd__help__subcmd__cancel"
                ;;
            ekctl__subcmd__downgrade__subcmd__help,enable)
                cmd="ekctl__subcmd__downgrade__subcmd__help__subcmd__enable"
                ;;
            ekctl__subcmd__downgrade__subcmd__help,help)
                cmd="ekctl__subcmd__downgrade__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__downgrade__subcmd__help,validate)
                cmd="ekctl__subcmd__downgrade__subcmd__help__subcmd__validate"
                ;;
            ekctl__subcmd__endpoint,hashkv)
                cmd="ekctl__subcmd__endpoint__subcmd__hashkv"
                ;;
            ekctl__subcmd__endpoint,health)
                cmd="ekctl__subcmd__endpoint__subcmd__health"
                ;;
            ekctl__subcmd__endpoint,help)
                cmd="ekctl__subcmd__endpoint__subcmd__help"
                ;;
            ekctl__subcmd__endpoint,status)
                cmd="ekctl__subcmd__endpoint__subcmd__status"
                ;;
            ekctl__subcmd__endpoint__subcmd__help,hashkv)
                cmd="ekctl__subcmd__endpoint__subcmd__help__subcmd__hashkv"
                ;;
            ekctl__subcmd__endpoint__subcmd__help,health)
                cmd="ekctl__subcmd__endpoint__subcmd__help__subcmd__health"
                ;;
            ekctl__subcmd__endpoint__subcmd__help,help)
                cmd="ekctl__subcmd__endpoint__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__endpoint__subcmd__help,status)
                cmd="ekctl__subcmd__endpoint__subcmd__help__subcmd__status"
                ;;
            ekctl__subcmd__help,alarm)
                cmd="ekctl__subcmd__help__subcmd__alarm"
                ;;
            ekctl__subcmd__help,auth)
                cmd="ekctl__subcmd__help__subcmd__auth"
                ;;
            ekctl__subcmd__help,backup)
                cmd="ekctl__subcmd__help__subcmd__backup"
                ;;
            ekctl__subcmd__help,bench)
                cmd="ekctl__subcmd__help__subcmd__bench"
                ;;
            ekctl__subcmd__help,browse)
                cmd="ekctl__subcmd__help__subcmd__browse"
                ;;
            ekctl__subcmd__help,check)
                cmd="ekctl__subcmd__help__subcmd__check"
                ;;
            ekctl__subcmd__help,compaction)
                cmd="ekctl__subcmd__help__subcmd__compaction"
                ;;
            ekctl__subcmd__help,completion)
                cmd="ekctl__subcmd__help__subcmd__completion"
                ;;
            ekctl__subcmd__help,context)
                cmd="ekctl__subcmd__help__subcmd__context"
                ;;
            ekctl__subcmd__help,cp)
                cmd="ekctl__subcmd__help__subcmd__cp"
                ;;
            ekctl__subcmd__help,defrag)
                cmd="ekctl__subcmd__help__subcmd__defrag"
                ;;
            ekctl__subcmd__help,del)
                cmd="ekctl__subcmd__help__subcmd__del"
                ;;
            ekctl__subcmd__help,diff)
                cmd="ekctl__subcmd__help__subcmd__diff"
                ;;
            ekctl__subcmd__help,doctor)
                cmd="ekctl__subcmd__help__subcmd__doctor"
                ;;
            ekctl__subcmd__help,downgrade)
                cmd="ekctl__subcmd__help__subcmd__downgrade"
                ;;
            ekctl__subcmd__help,edit)
                cmd="ekctl__subcmd__help__subcmd__edit"
                ;;
            ekctl__subcmd__help,elect)
                cmd="ekctl__subcmd__help__subcmd__elect"
                ;;
            ekctl__subcmd__help,endpoint)
                cmd="ekctl__subcmd__help__subcmd__endpoint"
                ;;
            ekctl__subcmd__help,export)
                cmd="ekctl__subcmd__help__subcmd__export"
                ;;
            ekctl__subcmd__help,get)
                cmd="ekctl__subcmd__help__subcmd__get"
                ;;
            ekctl__subcmd__help,grep)
                cmd="ekctl__subcmd__help__subcmd__grep"
                ;;
            ekctl__subcmd__help,help)
                cmd="ekctl__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__help,history)
                cmd="ekctl__subcmd__help__subcmd__history"
                ;;
            ekctl__subcmd__help,import)
                cmd="ekctl__subcmd__help__subcmd__import"
                ;;
            ekctl__subcmd__help,k8s)
                cmd="ekctl__subcmd__help__subcmd__k8s"
                ;;
            ekctl__subcmd__help,lease)
                cmd="ekctl__subcmd__help__subcmd__lease"
                ;;
            ekctl__subcmd__help,lock)
                cmd="ekctl__subcmd__help__subcmd__lock"
                ;;
            ekctl__subcmd__help,make-mirror)
                cmd="ekctl__subcmd__help__subcmd__make__subcmd__mirror"
                ;;
            ekctl__subcmd__help,member)
                cmd="ekctl__subcmd__help__subcmd__member"
                ;;
            ekctl__subcmd__help,move-leader)
                cmd="ekctl__subcmd__help__subcmd__move__subcmd__leader"
                ;;
            ekctl__subcmd__help,mv)
                cmd="ekctl__subcmd__help__subcmd__mv"
                ;;
            ekctl__subcmd__help,options)
                cmd="ekctl__subcmd__help__subcmd__options"
                ;;
            ekctl__subcmd__help,put)
                cmd="ekctl__subcmd__help__subcmd__put"
                ;;
            ekctl__subcmd__help,revert)
                cmd="ekctl__subcmd__help__subcmd__revert"
                ;;
            ekctl__subcmd__help,role)
                cmd="ekctl__subcmd__help__subcmd__role"
                ;;
            ekctl__subcmd__help,snapshot)
                cmd="ekctl__subcmd__help__subcmd__snapshot"
                ;;
            ekctl__subcmd__help,top)
                cmd="ekctl__subcmd__help__subcmd__top"
                ;;
            ekctl__subcmd__help,tree)
                cmd="ekctl__subcmd__help__subcmd__tree"
                ;;
            ekctl__subcmd__help,txn)
                cmd="ekctl__subcmd__help__subcmd__txn"
                ;;
            ekctl__subcmd__help,user)
                cmd="ekctl__subcmd__help__subcmd__user"
                ;;
            ekctl__subcmd__help,version)
                cmd="ekctl__subcmd__help__subcmd__version"
                ;;
            ekctl__subcmd__help,watch)
                cmd="ekctl__subcmd__help__subcmd__watch"
                ;;
            ekctl__subcmd__help__subcmd__alarm,disarm)
                cmd="ekctl__subcmd__help__subcmd__alarm__subcmd__disarm"
                ;;
            ekctl__subcmd__help__subcmd__alarm,list)
                cmd="ekctl__subcmd__help__subcmd__alarm__subcmd__list"
                ;;
            ekctl__subcmd__help__subcmd__auth,disable)
                cmd="ekctl__subcmd__help__subcmd__auth__subcmd__disable"
                ;;
            ekctl__subcmd__help__subcmd__auth,enable)
                cmd="ekctl__subcmd__help__subcmd__auth__subcmd__enable"
                ;;
            ekctl__subcmd__help__subcmd__auth,status)
                cmd="ekctl__subcmd__help__subcmd__auth__subcmd__status"
                ;;
            ekctl__subcmd__help__subcmd__backup,run)
                cmd="ekctl__subcmd__help__subcmd__backup__subcmd__run"
                ;;
            ekctl__subcmd__help__subcmd__bench,lease-keepalive)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__lease__subcmd__keepalive"
                ;;
            ekctl__subcmd__help__subcmd__bench,put)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__put"
                ;;
            ekctl__subcmd__help__subcmd__bench,range)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__range"
                ;;
            ekctl__subcmd__help__subcmd__bench,stm)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__stm"
                ;;
            ekctl__subcmd__help__subcmd__bench,txn-mixed)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__txn__subcmd__mixed"
                ;;
            ekctl__subcmd__help__subcmd__bench,txn-put)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__txn__subcmd__put"
                ;;
            ekctl__subcmd__help__subcmd__bench,watch)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__watch"
                ;;
            ekctl__subcmd__help__subcmd__bench,watch-latency)
                cmd="ekctl__subcmd__help__subcmd__bench__subcmd__watch__subcmd__latency"
                ;;
            ekctl__subcmd__help__subcmd__check,datascale)
                cmd="ekctl__subcmd__help__subcmd__check__subcmd__datascale"
                ;;
            ekctl__subcmd__help__subcmd__check,disk)
                cmd="ekctl__subcmd__help__subcmd__check__subcmd__disk"
                ;;
            ekctl__subcmd__help__subcmd__check,perf)
                cmd="ekctl__subcmd__help__subcmd__check__subcmd__perf"
                ;;
            ekctl__subcmd__help__subcmd__context,add)
                cmd="ekctl__subcmd__help__subcmd__context__subcmd__add"
                ;;
            ekctl__subcmd__help__subcmd__context,import)
                cmd="ekctl__subcmd__help__subcmd__context__subcmd__import"
                ;;
            ekctl__subcmd__help__subcmd__context,list)
                cmd="ekctl__subcmd__help__subcmd__context__subcmd__list"
                ;;
            ekctl__subcmd__help__subcmd__context,remove)
                cmd="ekctl__subcmd__help__subcmd__context__subcmd__remove"
                ;;
            ekctl__subcmd__help__subcmd__context,show)
                cmd="ekctl__subcmd__help__subcmd__context__subcmd__show"
                ;;
            ekctl__subcmd__help__subcmd__context,use)
                cmd="ekctl__subcmd__help__subcmd__context__subcmd__use"
                ;;
            ekctl__subcmd__help__subcmd__downgrade,cancel)
                cmd="ekctl__subcmd__help__subcmd__downgrade__subcmd__cancel"
                ;;
            ekctl__subcmd__help__subcmd__downgrade,enable)
                cmd="ekctl__subcmd__help__subcmd__downgrade__subcmd__enable"
                ;;
            ekctl__subcmd__help__subcmd__downgrade,validate)
                cmd="ekctl__subcmd__help__subcmd__downgrade__subcmd__validate"
                ;;
            ekctl__subcmd__help__subcmd__endpoint,hashkv)
                cmd="ekctl__subcmd__help__subcmd__endpoint__subcmd__hashkv"
                ;;
            ekctl__subcmd__help__subcmd__endpoint,health)
                cmd="ekctl__subcmd__help__subcmd__endpoint__subcmd__health"
                ;;
            ekctl__subcmd__help__subcmd__endpoint,status)
                cmd="ekctl__subcmd__help__subcmd__endpoint__subcmd__status"
                ;;
            ekctl__subcmd__help__subcmd__k8s,audit)
                cmd="ekctl__subcmd__help__subcmd__k8s__subcmd__audit"
                ;;
            ekctl__subcmd__help__subcmd__k8s,decode)
                cmd="ekctl__subcmd__help__subcmd__k8s__subcmd__decode"
                ;;
            ekctl__subcmd__help__subcmd__k8s,manifests)
                cmd="ekctl__subcmd__help__subcmd__k8s__subcmd__manifests"
                ;;
            ekctl__subcmd__help__subcmd__lease,grant)
                cmd="ekctl__subcmd__help__subcmd__lease__subcmd__grant"
                ;;
            ekctl__subcmd__help__subcmd__lease,keep-alive)
                cmd="ekctl__subcmd__help__subcmd__lease__subcmd__keep__subcmd__alive"
                ;;
            ekctl__subcmd__help__subcmd__lease,list)
                cmd="ekctl__subcmd__help__subcmd__lease__subcmd__list"
                ;;
            ekctl__subcmd__help__subcmd__lease,revoke)
                cmd="ekctl__subcmd__help__subcmd__lease__subcmd__revoke"
                ;;
            ekctl__subcmd__help__subcmd__lease,timetolive)
                cmd="ekctl__subcmd__help__subcmd__lease__subcmd__timetolive"
                ;;
            ekctl__subcmd__help__subcmd__member,add)
                cmd="ekctl__subcmd__help__subcmd__member__subcmd__add"
                ;;
            ekctl__subcmd__help__subcmd__member,list)
                cmd="ekctl__subcmd__help__subcmd__member__subcmd__list"
                ;;
            ekctl__subcmd__help__subcmd__member,promote)
                cmd="ekctl__subcmd__help__subcmd__member__subcmd__promote"
                ;;
            ekctl__subcmd__help__subcmd__member,remove)
                cmd="ekctl__subcmd__help__subcmd__member__subcmd__remove"
                ;;
            ekctl__subcmd__help__subcmd__member,update)
                cmd="ekctl__subcmd__help__subcmd__member__subcmd__update"
                ;;
            ekctl__subcmd__help__subcmd__role,add)
                cmd="ekctl__subcmd__help__subcmd__role__subcmd__add"
                ;;
            ekctl__subcmd__help__subcmd__role,delete)
                cmd="ekctl__subcmd__help__subcmd__role__subcmd__delete"
                ;;
            ekctl__subcmd__help__subcmd__role,get)
                cmd="ekctl__subcmd__help__subcmd__role__subcmd__get"
                ;;
            ekctl__subcmd__help__subcmd__role,grant-permission)
                cmd="ekctl__subcmd__help__subcmd__role__subcmd__grant__subcmd__permission"
                ;;
            ekctl__subcmd__help__subcmd__role,list)
                cmd="ekctl__subcmd__help__subcmd__role__subcmd__list"
                ;;
            ekctl__subcmd__help__subcmd__role,revoke-permission)
                cmd="ekctl__subcmd__help__subcmd__role__subcmd__revoke__subcmd__permission"
                ;;
            ekctl__subcmd__help__subcmd__snapshot,restore)
                cmd="ekctl__subcmd__help__subcmd__snapshot__subcmd__restore"
                ;;
            ekctl__subcmd__help__subcmd__snapshot,save)
                cmd="ekctl__subcmd__help__subcmd__snapshot__subcmd__save"
                ;;
            ekctl__subcmd__help__subcmd__snapshot,status)
                cmd="ekctl__subcmd__help__subcmd__snapshot__subcmd__status"
                ;;
            ekctl__subcmd__help__subcmd__user,add)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__add"
                ;;
            ekctl__subcmd__help__subcmd__user,delete)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__delete"
                ;;
            ekctl__subcmd__help__subcmd__user,get)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__get"
                ;;
            ekctl__subcmd__help__subcmd__user,grant-role)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__grant__subcmd__role"
                ;;
            ekctl__subcmd__help__subcmd__user,list)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__list"
                ;;
            ekctl__subcmd__help__subcmd__user,passwd)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__passwd"
                ;;
            ekctl__subcmd__help__subcmd__user,revoke-role)
                cmd="ekctl__subcmd__help__subcmd__user__subcmd__revoke__subcmd__role"
                ;;
            ekctl__subcmd__k8s,audit)
                cmd="ekctl__subcmd__k8s__subcmd__audit"
                ;;
            ekctl__subcmd__k8s,decode)
                cmd="ekctl__subcmd__k8s__subcmd__decode"
                ;;
            ekctl__subcmd__k8s,help)
                cmd="ekctl__subcmd__k8s__subcmd__help"
                ;;
            ekctl__subcmd__k8s,manifests)
                cmd="ekctl__subcmd__k8s__subcmd__manifests"
                ;;
            ekctl__subcmd__k8s__subcmd__help,audit)
                cmd="ekctl__subcmd__k8s__subcmd__help__subcmd__audit"
                ;;
            ekctl__subcmd__k8s__subcmd__help,decode)
                cmd="ekctl__subcmd__k8s__subcmd__help__subcmd__decode"
                ;;
            ekctl__subcmd__k8s__subcmd__help,help)
                cmd="ekctl__subcmd__k8s__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__k8s__subcmd__help,manifests)
                cmd="ekctl__subcmd__k8s__subcmd__help__subcmd__manifests"
                ;;
            ekctl__subcmd__lease,grant)
                cmd="ekctl__subcmd__lease__subcmd__grant"
                ;;
            ekctl__subcmd__lease,help)
                cmd="ekctl__subcmd__lease__subcmd__help"
                ;;
            ekctl__subcmd__lease,keep-alive)
                cmd="ekctl__subcmd__lease__subcmd__keep__subcmd__alive"
                ;;
            ekctl__subcmd__lease,list)
                cmd="ekctl__subcmd__lease__subcmd__list"
                ;;
            ekctl__subcmd__lease,revoke)
                cmd="ekctl__subcmd__lease__subcmd__revoke"
                ;;
            ekctl__subcmd__lease,timetolive)
                cmd="ekctl__subcmd__lease__subcmd__timetolive"
                ;;
            ekctl__subcmd__lease__subcmd__help,grant)
                cmd="ekctl__subcmd__lease__subcmd__help__subcmd__grant"
                ;;
            ekctl__subcmd__lease__subcmd__help,help)
                cmd="ekctl__subcmd__lease__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__lease__subcmd__help,keep-alive)
                cmd="ekctl__subcmd__lease__subcmd__help__subcmd__keep__subcmd__alive"
                ;;
            ekctl__subcmd__lease__subcmd__help,list)
                cmd="ekctl__subcmd__lease__subcmd__help__subcmd__list"
                ;;
            ekctl__subcmd__lease__subcmd__help,revoke)
                cmd="ekctl__subcmd__lease__subcmd__help__subcmd__revoke"
                ;;
            ekctl__subcmd__lease__subcmd__help,timetolive)
                cmd="ekctl__subcmd__lease__subcmd__help__subcmd__timetolive"
                ;;
            ekctl__subcmd__member,add)
                cmd="ekctl__subcmd__member__subcmd__add"
                ;;
            ekctl__subcmd__member,help)
                cmd="ekctl__subcmd__member__subcmd__help"
                ;;
            ekctl__subcmd__member,list)
                cmd="ekctl__subcmd__member__subcmd__list"
                ;;
            ekctl__subcmd__member,promote)
                cmd="ekctl__subcmd__member__subcmd__promote"
                ;;
            ekctl__subcmd__member,remove)
                cmd="ekctl__subcmd__member__subcmd__remove"
                ;;
            ekctl__subcmd__member,update)
                cmd="ekctl__subcmd__member__subcmd__update"
                ;;
            ekctl__subcmd__member__subcmd__help,add)
                cmd="ekctl__subcmd__member__subcmd__help__subcmd__add"
                ;;
            ekctl__subcmd__member__subcmd__help,help)
                cmd="ekctl__subcmd__member__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__member__subcmd__help,list)
                cmd="ekctl__subcmd__member__subcmd__help__subcmd__list"
                ;;
            ekctl__subcmd__member__subcmd__help,promote)
                cmd="ekctl__subcmd__member__subcmd__help__subcmd__promote"
                ;;
            ekctl__subcmd__member__subcmd__help,remove)
                cmd="ekctl__subcmd__member__subcmd__help__subcmd__remove"
                ;;
            ekctl__subcmd__member__subcmd__help,update)
                cmd="ekctl__subcmd__member__subcmd__help__subcmd__update"
                ;;
            ekctl__subcmd__role,add)
                cmd="ekctl__subcmd__role__subcmd__add"
                ;;
            ekctl__subcmd__role,delete)
                cmd="ekctl__subcmd__role__subcmd__delete"
                ;;
            ekctl__subcmd__role,get)
                cmd="ekctl__subcmd__role__subcmd__get"
                ;;
            ekctl__subcmd__role,grant-permission)
                cmd="ekctl__subcmd__role__subcmd__grant__subcmd__permission"
                ;;
            ekctl__subcmd__role,help)
                cmd="ekctl__subcmd__role__subcmd__help"
                ;;
            ekctl__subcmd__role,list)
                cmd="ekctl__subcmd__role__subcmd__list"
                ;;
            ekctl__subcmd__role,revoke-permission)
                cmd="ekctl__subcmd__role__subcmd__revoke__subcmd__permission"
                ;;
            ekctl__subcmd__role__subcmd__help,add)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__add"
                ;;
            ekctl__subcmd__role__subcmd__help,delete)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__delete"
                ;;
            ekctl__subcmd__role__subcmd__help,get)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__get"
                ;;
            ekctl__subcmd__role__subcmd__help,grant-permission)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__grant__subcmd__permission"
                ;;
            ekctl__subcmd__role__subcmd__help,help)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__role__subcmd__help,list)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__list"
                ;;
            ekctl__subcmd__role__subcmd__help,revoke-permission)
                cmd="ekctl__subcmd__role__subcmd__help__subcmd__revoke__subcmd__permission"
                ;;
            ekctl__subcmd__snapshot,help)
                cmd="ekctl__subcmd__snapshot__subcmd__help"
                ;;
            ekctl__subcmd__snapshot,restore)
                cmd="ekctl__subcmd__snapshot__subcmd__restore"
                ;;
            ekctl__subcmd__snapshot,save)
                cmd="ekctl__subcmd__snapshot__subcmd__save"
                ;;
            ekctl__subcmd__snapshot,status)
                cmd="ekctl__subcmd__snapshot__subcmd__status"
                ;;
            ekctl__subcmd__snapshot__subcmd__help,help)
                cmd="ekctl__subcmd__snapshot__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__snapshot__subcmd__help,restore)
                cmd="ekctl__subcmd__snapshot__subcmd__help__subcmd__restore"
                ;;
            ekctl__subcmd__snapshot__subcmd__help,save)
                cmd="ekctl__subcmd__snapshot__subcmd__help__subcmd__save"
                ;;
            ekctl__subcmd__snapshot__subcmd__help,status)
                cmd="ekctl__subcmd__snapshot__subcmd__help__subcmd__status"
                ;;
            ekctl__subcmd__user,add)
                cmd="ekctl__subcmd__user__subcmd__add"
                ;;
            ekctl__subcmd__user,delete)
                cmd="ekctl__subcmd__user__subcmd__delete"
                ;;
            ekctl__subcmd__user,get)
                cmd="ekctl__subcmd__user__subcmd__get"
                ;;
            ekctl__subcmd__user,grant-role)
                cmd="ekctl__subcmd__user__subcmd__grant__subcmd__role"
                ;;
            ekctl__subcmd__user,help)
                cmd="ekctl__subcmd__user__subcmd__help"
                ;;
            ekctl__subcmd__user,list)
                cmd="ekctl__subcmd__user__subcmd__list"
                ;;
            ekctl__subcmd__user,passwd)
                cmd="ekctl__subcmd__user__subcmd__passwd"
                ;;
            ekctl__subcmd__user,revoke-role)
                cmd="ekctl__subcmd__user__subcmd__revoke__subcmd__role"
                ;;
            ekctl__subcmd__user__subcmd__help,add)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__add"
                ;;
            ekctl__subcmd__user__subcmd__help,delete)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__delete"
                ;;
            ekctl__subcmd__user__subcmd__help,get)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__get"
                ;;
            ekctl__subcmd__user__subcmd__help,grant-role)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__grant__subcmd__role"
                ;;
            ekctl__subcmd__user__subcmd__help,help)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__help"
                ;;
            ekctl__subcmd__user__subcmd__help,list)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__list"
                ;;
            ekctl__subcmd__user__subcmd__help,passwd)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__passwd"
                ;;
            ekctl__subcmd__user__subcmd__help,revoke-role)
                cmd="ekctl__subcmd__user__subcmd__help__subcmd__revoke__subcmd__role"
                ;;
            *)
                ;;
        esac
    done

    case "${cmd}" in
        ekctl)
            opts="-w -d -h -V --endpoints --debug --write-out --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help --version get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench browse tree history grep diff doctor top export import edit cp mv revert k8s context options help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 1 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --endpoints|--write-out|-w|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__alarm)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help disarm list help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__alarm__subcmd__disarm)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__alarm__subcmd__help)
            opts="disarm list help"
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
        ekctl__subcmd__alarm__subcmd__help__subcmd__disarm)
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
        ekctl__subcmd__alarm__subcmd__help__subcmd__help)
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
        ekctl__subcmd__alarm__subcmd__help__subcmd__list)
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
        ekctl__subcmd__alarm__subcmd__list)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__auth)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help status enable disable help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__auth__subcmd__disable)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__auth__subcmd__enable)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__auth__subcmd__help)
            opts="status enable disable help"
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
        ekctl__subcmd__auth__subcmd__help__subcmd__disable)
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
        ekctl__subcmd__auth__subcmd__help__subcmd__enable)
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
        ekctl__subcmd__auth__subcmd__help__subcmd__help)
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
        ekctl__subcmd__auth__subcmd__help__subcmd__status)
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
        ekctl__subcmd__auth__subcmd__status)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__backup)
            opts="-w -d -h --endpoints --debug --write-out --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help run help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --endpoints|--write-out|-w|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__backup__subcmd__help)
            opts="run help"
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
        ekctl__subcmd__backup__subcmd__help__subcmd__help)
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
        ekctl__subcmd__backup__subcmd__help__subcmd__run)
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
        ekctl__subcmd__backup__subcmd__run)
            opts="-w -d -h --interval --once --full --full-interval --full-size --hash-interval --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --interval|--full-interval|--full-size|--hash-interval|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help put range txn-put txn-mixed watch watch-latency lease-keepalive stm help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__help)
            opts="put range txn-put txn-mixed watch watch-latency lease-keepalive stm help"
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
        ekctl__subcmd__bench__subcmd__help__subcmd__help)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__lease__subcmd__keepalive)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__put)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__range)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__stm)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__txn__subcmd__mixed)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__txn__subcmd__put)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__watch)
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
        ekctl__subcmd__bench__subcmd__help__subcmd__watch__subcmd__latency)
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
        ekctl__subcmd__bench__subcmd__lease__subcmd__keepalive)
            opts="-w -d -h --clients --conns --sample --precise --total --rate --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--total|--rate|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__put)
            opts="-w -d -h --clients --conns --sample --precise --key-size --val-size --rate --total --key-space-size --sequential-keys --compact-interval --compact-index-delta --check-hashkv --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--key-size|--val-size|--rate|--total|--key-space-size|--compact-interval|--compact-index-delta|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__range)
            opts="-w -d -h --clients --conns --sample --precise --rate --total --consistency --limit --count-only --keys-only --stream --paginate --prefix --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--rate|--total|--consistency|--limit|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__stm)
            opts="-w -d -h --clients --conns --sample --precise --isolation --keys --keys-per-txn --txn-wr-percent --stm-locker --val-size --rate --total --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--isolation|--keys|--keys-per-txn|--txn-wr-percent|--stm-locker|--val-size|--rate|--total|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__txn__subcmd__mixed)
            opts="-w -d -h --clients --conns --sample --precise --key-size --val-size --rate --total --end-key --limit --key-space-size --consistency --rw-ratio --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--key-size|--val-size|--rate|--total|--end-key|--limit|--key-space-size|--consistency|--rw-ratio|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__txn__subcmd__put)
            opts="-w -d -h --clients --conns --sample --precise --key-size --val-size --txn-ops --rate --total --key-space-size --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--key-size|--val-size|--txn-ops|--rate|--total|--key-space-size|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__watch)
            opts="-w -d -h --clients --conns --sample --precise --streams --watch-per-stream --watched-key-total --put-rate --put-total --key-size --key-space-size --sequential-keys --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--streams|--watch-per-stream|--watched-key-total|--put-rate|--put-total|--key-size|--key-space-size|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__bench__subcmd__watch__subcmd__latency)
            opts="-w -d -h --clients --conns --sample --precise --streams --watchers-per-stream --prevkv --put-total --put-rate --key-size --val-size --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --clients|--conns|--streams|--watchers-per-stream|--put-total|--put-rate|--key-size|--val-size|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__browse)
            opts="-w -d -h --prefix --exact-key --namespace --resource --k8s-root --delimiter --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--delimiter|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__check)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help perf datascale disk help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__check__subcmd__datascale)
            opts="-w -d -h --load --prefix --auto-compact --auto-defrag --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --load|--prefix|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__check__subcmd__disk)
            opts="-w -d -h --dir --size --count --time --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --dir|--size|--count|--time|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__check__subcmd__help)
            opts="perf datascale disk help"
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
        ekctl__subcmd__check__subcmd__help__subcmd__datascale)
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
        ekctl__subcmd__check__subcmd__help__subcmd__disk)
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
        ekctl__subcmd__check__subcmd__help__subcmd__help)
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
        ekctl__subcmd__check__subcmd__help__subcmd__perf)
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
        ekctl__subcmd__check__subcmd__perf)
            opts="-w -d -h --load --prefix --auto-compact --auto-defrag --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --load|--prefix|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__compaction)
            opts="-w -d -h --physical --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__completion)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help add use list show remove import help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context__subcmd__add)
            opts="-w -d -h --password-file --password-command --store-password --read-only --use --force --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --password-file|--password-command|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context__subcmd__help)
            opts="add use list show remove import help"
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
        ekctl__subcmd__context__subcmd__help__subcmd__add)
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
        ekctl__subcmd__context__subcmd__help__subcmd__help)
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
        ekctl__subcmd__context__subcmd__help__subcmd__import)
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
        ekctl__subcmd__context__subcmd__help__subcmd__list)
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
        ekctl__subcmd__context__subcmd__help__subcmd__remove)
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
        ekctl__subcmd__context__subcmd__help__subcmd__show)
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
        ekctl__subcmd__context__subcmd__help__subcmd__use)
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
        ekctl__subcmd__context__subcmd__import)
            opts="-w -d -h --name --root --read-only --use --force --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --name|--root|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context__subcmd__list)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context__subcmd__remove)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context__subcmd__show)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__context__subcmd__use)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__cp)
            opts="-y -w -d -h --prefix --overwrite --dry-run --yes --keep-after --force --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --keep-after|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__defrag)
            opts="-w -d -h --cluster --if --compact --move-leader --disarm --dry-run --json --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --if|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__del)
            opts="-y -w -d -h --prefix --prev-kv --from-key --range --dry-run --yes --if-rev --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --if-rev|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__diff)
            opts="-w -d -h --rev-a --rev-b --prefix --exact-key --namespace --resource --k8s-root --strict --values --summary --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --rev-a|--rev-b|--prefix|--exact-key|--namespace|--resource|--k8s-root|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__doctor)
            opts="-w -d -h --skip-hash --metrics-urls --etcd-version --strict-exit --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --metrics-urls|--etcd-version|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__downgrade)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help validate enable cancel help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__downgrade__subcmd__cancel)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__downgrade__subcmd__enable)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__downgrade__subcmd__help)
            opts="validate enable cancel help"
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
        ekctl__subcmd__downgrade__subcmd__help__subcmd__cancel)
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
        ekctl__subcmd__downgrade__subcmd__help__subcmd__enable)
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
        ekctl__subcmd__downgrade__subcmd__help__subcmd__help)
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
        ekctl__subcmd__downgrade__subcmd__help__subcmd__validate)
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
        ekctl__subcmd__downgrade__subcmd__validate)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__edit)
            opts="-w -d -h --create --keep-newline --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__elect)
            opts="-l -w -d -h --listen --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__endpoint)
            opts="-w -d -h --cluster --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help health status hashkv help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__endpoint__subcmd__hashkv)
            opts="-w -d -h --rev --write-out --cluster --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --rev|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__endpoint__subcmd__health)
            opts="-w -d -h --write-out --cluster --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__endpoint__subcmd__help)
            opts="health status hashkv help"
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
        ekctl__subcmd__endpoint__subcmd__help__subcmd__hashkv)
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
        ekctl__subcmd__endpoint__subcmd__help__subcmd__health)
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
        ekctl__subcmd__endpoint__subcmd__help__subcmd__help)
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
        ekctl__subcmd__endpoint__subcmd__help__subcmd__status)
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
        ekctl__subcmd__endpoint__subcmd__status)
            opts="-w -d -h --write-out --cluster --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__export)
            opts="-w -d -h --prefix --exact-key --namespace --resource --k8s-root --rev --deleted --encryption-config --strict --out --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--rev|--encryption-config|--out|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__get)
            opts="-w -d -h --consistency --order --sort-by --limit --prefix --from-key --rev --keys-only --count-only --print-value-only --min-create-rev --max-create-rev --min-mod-rev --max-mod-rev --stream --page-size --no-paging --deleted --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --consistency|--order|--sort-by|--limit|--rev|--min-create-rev|--max-create-rev|--min-mod-rev|--max-mod-rev|--page-size|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__grep)
            opts="-e -F -E -i -x -v -l -o -c -q -m -w -d -h --regexp --fixed-strings --extended-regexp --ignore-case --word-regexp --line-regexp --in --invert-match --keys-only --only-matching --count --quiet --max-count --strict --rev --prefix --exact-key --namespace --resource --k8s-root --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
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
                --max-count|-m|--rev|--prefix|--exact-key|--namespace|--resource|--k8s-root|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__help)
            opts="get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench browse tree history grep diff doctor top export import edit cp mv revert k8s context options help"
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
        ekctl__subcmd__help__subcmd__alarm)
            opts="disarm list"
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
        ekctl__subcmd__help__subcmd__alarm__subcmd__disarm)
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
        ekctl__subcmd__help__subcmd__alarm__subcmd__list)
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
        ekctl__subcmd__help__subcmd__auth)
            opts="status enable disable"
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
        ekctl__subcmd__help__subcmd__auth__subcmd__disable)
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
        ekctl__subcmd__help__subcmd__auth__subcmd__enable)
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
        ekctl__subcmd__help__subcmd__auth__subcmd__status)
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
        ekctl__subcmd__help__subcmd__backup)
            opts="run"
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
        ekctl__subcmd__help__subcmd__backup__subcmd__run)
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
        ekctl__subcmd__help__subcmd__bench)
            opts="put range txn-put txn-mixed watch watch-latency lease-keepalive stm"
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
        ekctl__subcmd__help__subcmd__bench__subcmd__lease__subcmd__keepalive)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__put)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__range)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__stm)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__txn__subcmd__mixed)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__txn__subcmd__put)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__watch)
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
        ekctl__subcmd__help__subcmd__bench__subcmd__watch__subcmd__latency)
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
        ekctl__subcmd__help__subcmd__browse)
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
        ekctl__subcmd__help__subcmd__check)
            opts="perf datascale disk"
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
        ekctl__subcmd__help__subcmd__check__subcmd__datascale)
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
        ekctl__subcmd__help__subcmd__check__subcmd__disk)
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
        ekctl__subcmd__help__subcmd__check__subcmd__perf)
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
        ekctl__subcmd__help__subcmd__compaction)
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
        ekctl__subcmd__help__subcmd__completion)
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
        ekctl__subcmd__help__subcmd__context)
            opts="add use list show remove import"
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
        ekctl__subcmd__help__subcmd__context__subcmd__add)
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
        ekctl__subcmd__help__subcmd__context__subcmd__import)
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
        ekctl__subcmd__help__subcmd__context__subcmd__list)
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
        ekctl__subcmd__help__subcmd__context__subcmd__remove)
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
        ekctl__subcmd__help__subcmd__context__subcmd__show)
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
        ekctl__subcmd__help__subcmd__context__subcmd__use)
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
        ekctl__subcmd__help__subcmd__cp)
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
        ekctl__subcmd__help__subcmd__defrag)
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
        ekctl__subcmd__help__subcmd__del)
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
        ekctl__subcmd__help__subcmd__diff)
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
        ekctl__subcmd__help__subcmd__doctor)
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
        ekctl__subcmd__help__subcmd__downgrade)
            opts="validate enable cancel"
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
        ekctl__subcmd__help__subcmd__downgrade__subcmd__cancel)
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
        ekctl__subcmd__help__subcmd__downgrade__subcmd__enable)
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
        ekctl__subcmd__help__subcmd__downgrade__subcmd__validate)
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
        ekctl__subcmd__help__subcmd__edit)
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
        ekctl__subcmd__help__subcmd__elect)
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
        ekctl__subcmd__help__subcmd__endpoint)
            opts="health status hashkv"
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
        ekctl__subcmd__help__subcmd__endpoint__subcmd__hashkv)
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
        ekctl__subcmd__help__subcmd__endpoint__subcmd__health)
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
        ekctl__subcmd__help__subcmd__endpoint__subcmd__status)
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
        ekctl__subcmd__help__subcmd__export)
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
        ekctl__subcmd__help__subcmd__get)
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
        ekctl__subcmd__help__subcmd__grep)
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
        ekctl__subcmd__help__subcmd__help)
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
        ekctl__subcmd__help__subcmd__history)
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
        ekctl__subcmd__help__subcmd__import)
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
        ekctl__subcmd__help__subcmd__k8s)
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
        ekctl__subcmd__help__subcmd__k8s__subcmd__audit)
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
        ekctl__subcmd__help__subcmd__k8s__subcmd__decode)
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
        ekctl__subcmd__help__subcmd__k8s__subcmd__manifests)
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
        ekctl__subcmd__help__subcmd__lease)
            opts="grant revoke timetolive list keep-alive"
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
        ekctl__subcmd__help__subcmd__lease__subcmd__grant)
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
        ekctl__subcmd__help__subcmd__lease__subcmd__keep__subcmd__alive)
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
        ekctl__subcmd__help__subcmd__lease__subcmd__list)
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
        ekctl__subcmd__help__subcmd__lease__subcmd__revoke)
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
        ekctl__subcmd__help__subcmd__lease__subcmd__timetolive)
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
        ekctl__subcmd__help__subcmd__lock)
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
        ekctl__subcmd__help__subcmd__make__subcmd__mirror)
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
        ekctl__subcmd__help__subcmd__member)
            opts="add remove update list promote"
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
        ekctl__subcmd__help__subcmd__member__subcmd__add)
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
        ekctl__subcmd__help__subcmd__member__subcmd__list)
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
        ekctl__subcmd__help__subcmd__member__subcmd__promote)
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
        ekctl__subcmd__help__subcmd__member__subcmd__remove)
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
        ekctl__subcmd__help__subcmd__member__subcmd__update)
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
        ekctl__subcmd__help__subcmd__move__subcmd__leader)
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
        ekctl__subcmd__help__subcmd__mv)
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
        ekctl__subcmd__help__subcmd__options)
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
        ekctl__subcmd__help__subcmd__put)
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
        ekctl__subcmd__help__subcmd__revert)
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
        ekctl__subcmd__help__subcmd__role)
            opts="add delete get list grant-permission revoke-permission"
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
        ekctl__subcmd__help__subcmd__role__subcmd__add)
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
        ekctl__subcmd__help__subcmd__role__subcmd__delete)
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
        ekctl__subcmd__help__subcmd__role__subcmd__get)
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
        ekctl__subcmd__help__subcmd__role__subcmd__grant__subcmd__permission)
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
        ekctl__subcmd__help__subcmd__role__subcmd__list)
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
        ekctl__subcmd__help__subcmd__role__subcmd__revoke__subcmd__permission)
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
        ekctl__subcmd__help__subcmd__snapshot)
            opts="save status restore"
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
        ekctl__subcmd__help__subcmd__snapshot__subcmd__restore)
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
        ekctl__subcmd__help__subcmd__snapshot__subcmd__save)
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
        ekctl__subcmd__help__subcmd__snapshot__subcmd__status)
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
        ekctl__subcmd__help__subcmd__top)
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
        ekctl__subcmd__help__subcmd__tree)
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
        ekctl__subcmd__help__subcmd__txn)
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
        ekctl__subcmd__help__subcmd__user)
            opts="add delete get list passwd grant-role revoke-role"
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
        ekctl__subcmd__help__subcmd__user__subcmd__add)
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
        ekctl__subcmd__help__subcmd__user__subcmd__delete)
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
        ekctl__subcmd__help__subcmd__user__subcmd__get)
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
        ekctl__subcmd__help__subcmd__user__subcmd__grant__subcmd__role)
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
        ekctl__subcmd__help__subcmd__user__subcmd__list)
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
        ekctl__subcmd__help__subcmd__user__subcmd__passwd)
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
        ekctl__subcmd__help__subcmd__user__subcmd__revoke__subcmd__role)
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
        ekctl__subcmd__help__subcmd__version)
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
        ekctl__subcmd__help__subcmd__watch)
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
        ekctl__subcmd__history)
            opts="-w -d -h --diff --decode --prefix --exact-key --namespace --resource --k8s-root --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__import)
            opts="-w -d -h --dry-run --overwrite --ignore-leases --skip-checksum --force --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__k8s)
            opts="-w -d -h --endpoints --debug --write-out --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help manifests audit decode help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --endpoints|--write-out|-w|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__k8s__subcmd__audit)
            opts="-w -d -h --prefix --exact-key --namespace --resource --k8s-root --rev --encryption-config --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--rev|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__k8s__subcmd__decode)
            opts="-w -d -h --etcd-key --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --etcd-key|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__k8s__subcmd__help)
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
        ekctl__subcmd__k8s__subcmd__help__subcmd__audit)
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
        ekctl__subcmd__k8s__subcmd__help__subcmd__decode)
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
        ekctl__subcmd__k8s__subcmd__help__subcmd__help)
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
        ekctl__subcmd__k8s__subcmd__help__subcmd__manifests)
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
        ekctl__subcmd__k8s__subcmd__manifests)
            opts="-w -d -h --prefix --exact-key --namespace --resource --k8s-root --rev --encryption-config --show-secrets --skip-secrets --skip-unreadable --no-dependencies --only-dependencies --verbose --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--exact-key|--namespace|--resource|--k8s-root|--rev|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lease)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help grant revoke timetolive list keep-alive help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lease__subcmd__grant)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lease__subcmd__help)
            opts="grant revoke timetolive list keep-alive help"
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
        ekctl__subcmd__lease__subcmd__help__subcmd__grant)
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
        ekctl__subcmd__lease__subcmd__help__subcmd__help)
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
        ekctl__subcmd__lease__subcmd__help__subcmd__keep__subcmd__alive)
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
        ekctl__subcmd__lease__subcmd__help__subcmd__list)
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
        ekctl__subcmd__lease__subcmd__help__subcmd__revoke)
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
        ekctl__subcmd__lease__subcmd__help__subcmd__timetolive)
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
        ekctl__subcmd__lease__subcmd__keep__subcmd__alive)
            opts="-w -d -h --once --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lease__subcmd__list)
            opts="-w -d -h --details --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lease__subcmd__revoke)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lease__subcmd__timetolive)
            opts="-w -d -h --keys --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__lock)
            opts="-w -d -h --ttl --wait --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --ttl|--wait|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__make__subcmd__mirror)
            opts="-w -d -h --prefix --rev --max-txn-ops --dest-prefix --no-dest-prefix --dest-cert --dest-key --dest-cacert --dest-insecure-transport --dest-user --dest-password --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --prefix|--rev|--max-txn-ops|--dest-prefix|--dest-cert|--dest-key|--dest-cacert)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --dest-insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --dest-user|--dest-password|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__member)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help add remove update list promote help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__member__subcmd__add)
            opts="-w -d -h --peer-urls --learner --wait --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --peer-urls|--wait|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__member__subcmd__help)
            opts="add remove update list promote help"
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
        ekctl__subcmd__member__subcmd__help__subcmd__add)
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
        ekctl__subcmd__member__subcmd__help__subcmd__help)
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
        ekctl__subcmd__member__subcmd__help__subcmd__list)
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
        ekctl__subcmd__member__subcmd__help__subcmd__promote)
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
        ekctl__subcmd__member__subcmd__help__subcmd__remove)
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
        ekctl__subcmd__member__subcmd__help__subcmd__update)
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
        ekctl__subcmd__member__subcmd__list)
            opts="-w -d -h --consistency --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --consistency|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__member__subcmd__promote)
            opts="-w -d -h --wait --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --wait|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__member__subcmd__remove)
            opts="-w -d -h --wait --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --wait|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__member__subcmd__update)
            opts="-w -d -h --peer-urls --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --peer-urls|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__move__subcmd__leader)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__mv)
            opts="-y -w -d -h --prefix --overwrite --dry-run --yes --keep-after --force --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --keep-after|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__options)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__put)
            opts="-w -d -h --lease --prev-kv --ignore-value --ignore-lease --ttl --if-rev --if-absent --if-value --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --lease|--ttl|--if-rev|--if-value|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__revert)
            opts="-y -w -d -h --rev --from --prefix --exact-key --namespace --resource --k8s-root --dry-run --yes --keep-after --restore-expired --force --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --rev|--from|--prefix|--exact-key|--namespace|--resource|--k8s-root|--keep-after|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help add delete get list grant-permission revoke-permission help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role__subcmd__add)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role__subcmd__delete)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role__subcmd__get)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role__subcmd__grant__subcmd__permission)
            opts="-w -d -h --prefix --from-key --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role__subcmd__help)
            opts="add delete get list grant-permission revoke-permission help"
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
        ekctl__subcmd__role__subcmd__help__subcmd__add)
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
        ekctl__subcmd__role__subcmd__help__subcmd__delete)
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
        ekctl__subcmd__role__subcmd__help__subcmd__get)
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
        ekctl__subcmd__role__subcmd__help__subcmd__grant__subcmd__permission)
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
        ekctl__subcmd__role__subcmd__help__subcmd__help)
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
        ekctl__subcmd__role__subcmd__help__subcmd__list)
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
        ekctl__subcmd__role__subcmd__help__subcmd__revoke__subcmd__permission)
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
        ekctl__subcmd__role__subcmd__list)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__role__subcmd__revoke__subcmd__permission)
            opts="-w -d -h --prefix --from-key --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__snapshot)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help save status restore help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__snapshot__subcmd__help)
            opts="save status restore help"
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
        ekctl__subcmd__snapshot__subcmd__help__subcmd__help)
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
        ekctl__subcmd__snapshot__subcmd__help__subcmd__restore)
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
        ekctl__subcmd__snapshot__subcmd__help__subcmd__save)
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
        ekctl__subcmd__snapshot__subcmd__help__subcmd__status)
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
        ekctl__subcmd__snapshot__subcmd__restore)
            opts="-w -d -h --data-dir --wal-dir --name --initial-cluster --initial-cluster-token --initial-advertise-peer-urls --skip-hash-check --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir|--wal-dir|--name|--initial-cluster|--initial-cluster-token|--initial-advertise-peer-urls|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__snapshot__subcmd__save)
            opts="-w -d -h --compress --json --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --compress|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__snapshot__subcmd__status)
            opts="-w -d -h --data-dir --wal-dir --name --initial-cluster --initial-cluster-token --initial-advertise-peer-urls --skip-hash-check --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --data-dir|--wal-dir|--name|--initial-cluster|--initial-cluster-token|--initial-advertise-peer-urls|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__top)
            opts="-w -d -h --by --prefix --exact-key --namespace --resource --k8s-root --depth --delimiter --limit --watch --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --by|--prefix|--exact-key|--namespace|--resource|--k8s-root|--depth|--delimiter|--limit|--watch|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__tree)
            opts="-w -d -h --depth --count --delimiter --rev --prefix --exact-key --namespace --resource --k8s-root --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --depth|--delimiter|--rev|--prefix|--exact-key|--namespace|--resource|--k8s-root|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__txn)
            opts="-i -w -d -h --interactive --file --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --file|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help add delete get list passwd grant-role revoke-role help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__add)
            opts="-w -d -h --interactive --new-user-password --no-password --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --interactive)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --new-user-password|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__delete)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__get)
            opts="-w -d -h --detail --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__grant__subcmd__role)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__help)
            opts="add delete get list passwd grant-role revoke-role help"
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
        ekctl__subcmd__user__subcmd__help__subcmd__add)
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
        ekctl__subcmd__user__subcmd__help__subcmd__delete)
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
        ekctl__subcmd__user__subcmd__help__subcmd__get)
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
        ekctl__subcmd__user__subcmd__help__subcmd__grant__subcmd__role)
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
        ekctl__subcmd__user__subcmd__help__subcmd__help)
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
        ekctl__subcmd__user__subcmd__help__subcmd__list)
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
        ekctl__subcmd__user__subcmd__help__subcmd__passwd)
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
        ekctl__subcmd__user__subcmd__help__subcmd__revoke__subcmd__role)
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
        ekctl__subcmd__user__subcmd__list)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__passwd)
            opts="-w -d -h --interactive --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --interactive)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__user__subcmd__revoke__subcmd__role)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 3 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__version)
            opts="-w -d -h --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
        ekctl__subcmd__watch)
            opts="-i -w -d -h --interactive --prefix --rev --prev-kv --progress-notify --resync --encryption-config --show-secrets --write-out --endpoints --debug --hex --dial-timeout --command-timeout --keepalive-time --keepalive-timeout --max-request-bytes --max-recv-bytes --insecure-transport --insecure-discovery --insecure-skip-tls-verify --cert --key --cacert --auth-jwt-token --user --password --password-file --discovery-srv --discovery-srv-name --context --member --wait-for-ready --help"
            if [[ ${cur} == -* || ${COMP_CWORD} -eq 2 ]] ; then
                COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )
                return 0
            fi
            case "${prev}" in
                --rev|--encryption-config|--write-out|-w|--endpoints|--dial-timeout|--command-timeout|--keepalive-time|--keepalive-timeout|--max-request-bytes|--max-recv-bytes)
                    COMPREPLY=($(compgen -f "${cur}"))
                    return 0
                    ;;
                --insecure-transport)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --insecure-discovery)
                    COMPREPLY=($(compgen -W "true false" -- "${cur}"))
                    return 0
                    ;;
                --cert|--key|--cacert|--auth-jwt-token|--user|--password|--password-file|--discovery-srv|-d|--discovery-srv-name|--context|--member)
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
    complete -F _ekctl -o nosort -o bashdefault -o default ekctl
else
    complete -F _ekctl -o bashdefault -o default ekctl
fi
# bash completion for ekctl
_ekctl_complete() {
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
complete -F _ekctl_complete ekctl
