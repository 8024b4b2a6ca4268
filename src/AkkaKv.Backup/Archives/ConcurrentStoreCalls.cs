namespace AkkaKv.Backup.Archives;

/// <summary>Helpers for concurrent calls to a backup archive's storage.</summary>
internal static class ConcurrentStoreCalls
{
    /// <summary>Waits for a call whose outcome no longer matters.</summary>
    public static async Task SettleAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            // Ignore the storage call's failure, because the caller is already stopping for another reason.
        }
    }

    /// <summary>Makes an asynchronous storage call for each item, several at a time, and returns the results in the order of the items.</summary>
    public static async Task<List<TResult>> MapAsync<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> call)
    {
        var results = new List<TResult>();
        foreach (var chunk in items.Chunk(ArchiveFiles.Parallelism))
        {
            results.AddRange(await Task.WhenAll(chunk.Select(call)));
        }

        return results;
    }
}
