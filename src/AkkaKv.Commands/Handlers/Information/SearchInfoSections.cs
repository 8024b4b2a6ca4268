using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Indexes;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Writes INFO search: those fields of Redis's search module that are measured here.</summary>
/// <remarks>They appear in INFO search and INFO everything. A router adds up the used memory, cursors and failures of its shards.</remarks>
internal static class SearchInfoSections
{
    public const string Name = "search";

    public static void Write(CommandContext context, InfoText text)
    {
        IndexCatalog catalog = context.Indexes;
        IndexStatistics[] indexes = [.. catalog.All.Select(entry => entry.Index.Statistics).DefaultIfEmpty(new IndexStatistics())];
        text.Section("search_version");
        text.Field("search_version", "8.8.0");

        text.Section("search_indexes");
        text.Field("search_number_of_indexes", catalog.All.Count);
        text.Field("search_number_of_active_indexes_indexing", catalog.All.Count(entry => !entry.IsBuilt));

        text.Section("search_memory");
        text.Field("search_used_memory_indexes", indexes.Sum(index => index.TotalBytes));
        text.Field("search_smallest_memory_index", indexes.Min(index => index.TotalBytes));
        text.Field("search_largest_memory_index", indexes.Max(index => index.TotalBytes));
        text.Field("search_used_memory_vector_index", indexes.Sum(index => index.VectorBytes));

        text.Section("search_cursors");
        text.Field("search_global_total_user", catalog.Cursors.Count);

        text.Section("search_warnings_and_errors");
        text.Field("search_errors_indexing_failures", indexes.Sum(index => index.Failures));
        text.Field("search_errors_for_index_with_max_failures", indexes.Max(index => index.Failures));

        text.Section("search_runtime_configurations");
        text.Field("search_query_timeout_ms", context.Settings.Get(Setting.SearchTimeoutMs));
        text.Field("search_timeout_policy", "fail");
        text.Field("search_cursor_max_idle_time", context.Settings.Get(Setting.SearchCursorIdleMaxMs));
        text.Field("search_max_search_results", context.Settings.Get(Setting.SearchResultsMax));
        text.Field("search_max_aggregate_results", context.Settings.Get(Setting.SearchAggregateResultsMax));
    }
}
