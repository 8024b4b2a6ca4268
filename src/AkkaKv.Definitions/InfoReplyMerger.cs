using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions;

/// <summary>
/// Merges the INFO replies of several masters: the first reply, with additive fields summed over all. Clients of the router read it as a single server's INFO,
/// mostly for totals.
/// </summary>
public static class InfoReplyMerger
{
    /// <summary>The suffix of a field that shows another field's size in human-readable form.</summary>
    private const string Human = "_human";

    /// <summary>The field name of the INFO lines that list modules. Masters append a number to this name, which the router removes for its clients.</summary>
    private const string Module = "module";

    private const string CommandPrefix = "cmdstat_";
    private const string ErrorPrefix = "errorstat_";
    private const string LatencyPrefix = "latency_percentiles_usec_";

    private static readonly HashSet<string> Summed = (
        "used_memory used_memory_rss used_memory_dataset used_memory_overhead total_commands_processed instantaneous_ops_per_sec total_net_input_bytes "
            + "total_net_output_bytes "
        + "instantaneous_input_kbps instantaneous_output_kbps expired_keys evicted_keys keyspace_hits keyspace_misses total_error_replies "
        + "rdb_changes_since_last_save maxmemory evictable_keys evictable_memory "
        + "feed_added_entries feed_dropped_entries feed_waiting_entries feed_waiting_bytes "
        + "used_memory_peak connected_clients blocked_clients clients_in_timeout_table total_watched_keys total_blocking_keys total_blocking_keys_on_nokey "
        + "expired_subkeys expired_fields expired_time_cap_reached_count expire_cycle_cpu_milliseconds evicted_clients rejected_connections "
        + "tracking_total_keys tracking_total_items total_reads_processed total_writes_processed unexpected_error_replies "
        + "client_query_buffer_limit_disconnections client_output_buffer_limit_disconnections lazyfree_pending_objects lazyfreed_objects "
        + "used_cpu_sys used_cpu_user used_memory_startup mem_not_counted_for_evict mem_clients_normal mem_fragmentation_bytes "
        + "allocator_allocated allocator_active allocator_resident aof_current_size aof_base_size "
        + "search_used_memory_indexes search_used_memory_vector_index search_global_total_user search_errors_indexing_failures "
        + "acl_access_denied_auth acl_access_denied_cmd acl_access_denied_key acl_access_denied_channel acl_access_denied_db acl_access_denied_tls_cert")
            .Split(' ').ToHashSet(StringComparer.Ordinal);

    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> SummedBySpan = Summed.GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Many libraries send INFO on each new connection, so only the lines that change are taken apart.</summary>
    /// <param name="texts">The masters' replies.</param>
    /// <param name="masters">Their addresses, where known, which show the masters that are shard copies in one process.</param>
    public static string Of(IReadOnlyList<string> texts, IReadOnlyList<HostPort?>? masters = null)
    {
        var fields = texts.Select(ReadAdditiveFields).ToArray();
        var processes = new HashSet<HostPort>();
        for (var index = 0; index < masters?.Count; index++)
        {
            if (masters[index] is { } master && !processes.Add(master.WithCopy(0)))
            {
                RemoveProcessFields(fields[index]);
            }
        }

        var text = new StringBuilder(texts[0].Length);
        for (var rest = texts[0].AsSpan().TrimEnd(); !rest.IsEmpty;)
        {
            var line = TakeLine(ref rest, out var name);
            if (HasCounters(name))
            {
                continue;
            }

            if (IsNumbered(name, Module))
            {
                text.Append(Module).Append(line[name.Length..]);
            }
            else if (SumOf(name, fields) is { } sum)
            {
                text.Append(name).Append(':').Append(sum);
            }
            else
            {
                text.Append(line);
            }

            text.Append("\r\n");
            if (line is "# Keyspace")
            {
                WriteDatabases(fields, text);
            }
            else if (line is "# Commandstats" or "# Errorstats")
            {
                WriteCounters(line is "# Commandstats" ? CommandPrefix : ErrorPrefix, fields, text);
            }
            else if (line is "# Latencystats")
            {
                WriteLatencies(fields, text);
            }
        }

        return text.ToString();
    }

    private static void RemoveProcessFields(Dictionary<string, string> fields)
    {
        // Each master reports the process's resident memory less its own used memory.
        if (fields.Remove("used_memory_rss") && fields.TryGetValue("used_memory", out var used))
        {
            fields["mem_fragmentation_bytes"] = $"-{used}";
        }

        fields.Remove("used_cpu_sys");
        fields.Remove("used_cpu_user");
    }

    private static ReadOnlySpan<char> TakeLine(scoped ref ReadOnlySpan<char> rest, out ReadOnlySpan<char> name)
    {
        var end = rest.IndexOf("\r\n");
        var line = end < 0 ? rest : rest[..end];
        rest = end < 0 ? default : rest[(end + 2)..];
        name = line[..Math.Max(0, line.IndexOf(':'))];
        return line;
    }

    private static Dictionary<string, string> ReadAdditiveFields(string text)
    {
        var fields = new Dictionary<string, string>(Summed.Count, StringComparer.Ordinal);
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            var line = TakeLine(ref rest, out var name);
            if (SummedBySpan.TryGetValue(name, out var known) || HasCounters(name))
            {
                fields.TryAdd(known ?? name.ToString(), line[(name.Length + 1)..].ToString());
            }
        }

        return fields;
    }

    private static bool HasCounters(ReadOnlySpan<char> name) =>
        IsNumbered(name, "db") || name.StartsWith(CommandPrefix) || name.StartsWith(ErrorPrefix) || name.StartsWith(LatencyPrefix);

    private static bool IsDatabase(string name) => IsNumbered(name, "db");

    private static bool IsNumbered(ReadOnlySpan<char> name, string prefix) =>
        name.StartsWith(prefix) && name.Length > prefix.Length && !name[prefix.Length..].ContainsAnyExceptInRange('0', '9');

    /// <summary>The sum of an INFO field over all masters; null if the field is not additive.</summary>
    private static string? SumOf(ReadOnlySpan<char> name, Dictionary<string, string>[] fields)
    {
        var isHuman = name.EndsWith(Human);
        if (!SummedBySpan.TryGetValue(isHuman ? name[..^Human.Length] : name, out var number))
        {
            return null;
        }

        decimal sum = 0;
        foreach (var one in fields)
        {
            sum += decimal.TryParse(one.GetValueOrDefault(number), CultureInfo.InvariantCulture, out var value) ? value : 0;
        }

        return isHuman ? ByteSizeFormatter.Format(long.CreateSaturating(sum)) : sum.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Merges lines like <c>db0:keys=3,expires=1,avg_ttl=70</c>. Counts are summed, and <c>avg_ttl</c> is the mean over all expiring keys.</summary>
    private static void WriteDatabases(IReadOnlyList<Dictionary<string, string>> fields, StringBuilder text)
    {
        foreach (var database in fields.SelectMany(one => one.Keys).Where(IsDatabase).Distinct()
            .OrderBy(name => int.Parse(name.AsSpan(2), CultureInfo.InvariantCulture)))
        {
            var sums = new Dictionary<string, long>(StringComparer.Ordinal);
            foreach (var facts in fields.Where(one => one.ContainsKey(database)).Select(one => ParseCounters(one[database])))
            {
                foreach (var (name, value) in facts)
                {
                    sums[name] = sums.GetValueOrDefault(name) + (name == "avg_ttl" ? value * facts.GetValueOrDefault("expires") : value);
                }
            }

            if (sums.ContainsKey("avg_ttl"))
            {
                sums["avg_ttl"] /= Math.Max(1, sums.GetValueOrDefault("expires"));
            }

            text.Append(database).Append(':').AppendJoin(',', sums.Select(sum => string.Create(CultureInfo.InvariantCulture, $"{sum.Key}={sum.Value}")))
                .Append("\r\n");
        }
    }

    /// <summary>Merges lines like <c>cmdstat_get:calls=2,usec=5,usec_per_call=2.50</c>, which a master has only for what it has counted.</summary>
    private static void WriteCounters(string prefix, IReadOnlyList<Dictionary<string, string>> fields, StringBuilder text)
    {
        foreach (var lines in fields.SelectMany(one => one).Where(line => line.Key.StartsWith(prefix, StringComparison.Ordinal)).GroupBy(line => line.Key))
        {
            var sums = lines.SelectMany(line => ParseCounters(line.Value))
                .AggregateBy(counter => counter.Key, 0L, (sum, counter) => sum + counter.Value)
                .ToDictionary();
            var perCall = (double)sums.GetValueOrDefault("usec") / Math.Max(1, sums.GetValueOrDefault("calls"));
            var counters = sums.Select(sum => sum.Key == "usec_per_call"
                ? string.Create(CultureInfo.InvariantCulture, $"{sum.Key}={perCall:0.00}")
                : string.Create(CultureInfo.InvariantCulture, $"{sum.Key}={sum.Value}"));
            text.Append(lines.Key).Append(':').AppendJoin(',', counters).Append("\r\n");
        }
    }

    /// <summary>Percentiles cannot be added, so each command has those of the first master that has run it.</summary>
    private static void WriteLatencies(IReadOnlyList<Dictionary<string, string>> fields, StringBuilder text)
    {
        var lines = fields.SelectMany(one => one).Where(line => line.Key.StartsWith(LatencyPrefix, StringComparison.Ordinal));
        foreach (var (name, percentiles) in lines.DistinctBy(line => line.Key))
        {
            text.Append(name).Append(':').Append(percentiles).Append("\r\n");
        }
    }

    private static Dictionary<string, long> ParseCounters(string text) => text.Split(',').Select(fact => fact.Split('=', 2)).Where(fact => fact.Length == 2)
        .ToDictionary(fact => fact[0], fact => long.TryParse(fact[1], CultureInfo.InvariantCulture, out var value) ? value : 0, StringComparer.Ordinal);
}
