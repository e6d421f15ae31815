# powershell completion for ekctl
Register-ArgumentCompleter -Native -CommandName 'ekctl' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)
    $words = @($commandAst.CommandElements | Where-Object { $_.Extent.StartOffset -lt $cursorPosition } |
        ForEach-Object { if ($_.Value -is [string]) { $_.Value } else { $_.Extent.Text } })
    if ($wordToComplete -eq '') { $words += '' }
    $current = $words[-1]
    $flag = if ($current -match '^-[^=]*=') { $Matches[0] } else { '' }
    $typed = @($words | Select-Object -Skip 1)
    # Legacy argument passing drops empty arguments.
    if ($current -eq '' -and "$PSNativeCommandArgumentPassing" -in '', 'Legacy') { $typed[-1] = '""' }
    & $words[0] __complete @typed 2>$null | Select-Object -SkipLast 1 | ForEach-Object {
        $word, $about = $_ -split "`t", 2
        $text = "$flag$word"
        if ($text.StartsWith($current, [StringComparison]::Ordinal)) {
            if (-not $about) { $about = $word }
            if ($text -match '[^\w/=.-]') {
                $escaped = [System.Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($text)
                $text = "'$escaped'"
            }
            [System.Management.Automation.CompletionResult]::new($text, $word, 'ParameterValue', $about)
        }
    }
}
