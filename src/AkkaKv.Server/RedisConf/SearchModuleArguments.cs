using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Server.RedisConf;

/// <summary>Translates the arguments of <c>loadmodule redisearch.so</c>, which are the older names of the <c>search-*</c> parameters.</summary>
internal static class SearchModuleArguments
{
    private static readonly string[] Switches = ["NOGC", "NO_MEM_POOLS", "SAFEMODE", "CONCURRENT_WRITE_MODE", "FORK_GC_CLEAN_NUMERIC_EMPTY_NODES"];

    private static readonly string[] WithoutParameter =
    [
        "SAFEMODE", "CONCURRENT_WRITE_MODE", "GC_POLICY", "INDEX_THREADS", "MT_MODE", "WORKER_THREADS", "PRIVILEGED_THREADS_NUM", "PARTITIONS",
        "OSS_GLOBAL_PASSWORD", "_MAX_RESULTS_TO_UNSORTED_MODE",
    ];

    /// <summary>Passes each argument that has an effect to <paramref name="set"/>, and records the others as left out. Returns an error, or null.</summary>
    public static string? Translate(RedisDirective directive, TranslatedSettings settings, Func<ConfigParameter, string, RedisDirective, string?> set)
    {
        for (int i = 1; i < directive.Words.Count; i++)
        {
            string name = directive.Words[i].ToUpperInvariant();
            string? value = Switches.Contains(name) ? "yes" : directive.Words.ElementAtOrDefault(++i);
            ConfigParameter? parameter = SearchOptionNames.Find(name);
            if (parameter is null && !WithoutParameter.Contains(name))
            {
                settings.ReportUnsupported(directive, $"The module search is built in, and does not take the argument '{name}'");
            }
            else if (value is null)
            {
                return $"Invalid argument '{name}': it needs a value";
            }
            else if (parameter is null || parameter.Is(SettingTraits.NoEffect))
            {
                settings.LeaveOut(directive with { Name = name });
            }
            else if (set(parameter, value, directive) is { } wrong)
            {
                return $"Invalid argument '{name}': {wrong}";
            }
        }

        return null;
    }
}
