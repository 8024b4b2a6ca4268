using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Replay;

/// <summary>Passes a snapshot or a log to its parser in small chunks, between which the event loop does its other work.</summary>
internal static class ChunkedParserInput
{
    private const int SliceBytes = 64 * 1024;

    /// <summary>
    /// Passes the input to <paramref name="take"/> in small chunks, and then calls <paramref name="complete"/>. If either callback fails, the error message
    /// identifies the input by <paramref name="name"/>.
    /// </summary>
    public static async Task ReadAsync(
        string name, IAsyncEnumerable<ReadOnlyMemory<byte>> pieces, Func<ReadOnlyMemory<byte>, ValueTask> take, Action complete, CancellationToken stop)
    {
        // Keep reading the backup data after a parse error. If a file's checksum then fails, that damage is the real cause, and the checksum error names the
        // exact file.
        BackupException? problem = null;
        await foreach (var piece in pieces)
        {
            try
            {
                for (var at = 0; at < piece.Length && problem is null; at += SliceBytes)
                {
                    stop.ThrowIfCancellationRequested();
                    await take(piece.Slice(at, Math.Min(SliceBytes, piece.Length - at)));
                    await Task.Yield();
                }
            }
            catch (Exception e) when (Explain(name, e) is { } explained)
            {
                problem = explained;
            }
        }

        if (problem is not null)
        {
            throw problem;
        }

        try
        {
            complete();
        }
        catch (Exception e) when (Explain(name, e) is { } explained)
        {
            throw explained;
        }
    }

    private static BackupException? Explain(string name, Exception e) => e switch
    {
        RdbFormatException { IsUnsupported: true } refusal => new(BackupFailureKind.Other, $"{name} cannot be restored: {refusal.MessageWithRemedy}"),
        NotSupportedException => new(BackupFailureKind.Other, $"{name} cannot be restored: {e.Message}"),
        RdbFormatException or InvalidDataException => new(BackupFailureKind.Damaged, $"{name} is damaged: {e.Message}"),
        _ => null,
    };
}
