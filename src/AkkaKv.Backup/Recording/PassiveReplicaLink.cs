using System.Globalization;
using System.Text;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// A replication connection (PSYNC) through which a backup reads a master's data. It announces no port and acknowledges only offset 0, so that it is never
/// promoted or counted for WAIT.
/// </summary>
/// <remarks>Redis Sentinel lists it as a dead replica with port 0, until SENTINEL RESET.</remarks>
internal sealed class PassiveReplicaLink(JobEventLoop loop, ServerConnection connection)
{
    private const int LineLengthMax = 1024;
    private const long SnapshotSilenceMaxMs = 60_000;

    /// <summary>
    /// The interval between keepalive ACKs. It is short, because Redis starts the stream at the first ACK after its snapshot process has ended.
    /// </summary>
    private const long KeepAliveMs = 250;

    private readonly List<UpstreamLinkEffect> _pieces = [];
    private bool _isStreaming;
    private bool _knowsVersions;

    /// <summary>Called about once a second while the master prepares a snapshot.</summary>
    public Action? Preparing { get; init; }

    public string ReplicationId { get; private set; } = "";

    /// <summary>The replication offset of the snapshot that the master is about to send; null if the master accepted a partial resynchronisation.</summary>
    public long? SnapshotOffset { get; private set; }

    /// <summary>The snapshot's size, estimated from the master's memory use; 0: unknown.</summary>
    public long EstimatedBytes { get; private set; }

    public async Task SynchronizeAsync(ReplicationStreamPosition? from, CancellationToken stop)
    {
        var memory = await connection.CallAsync(["INFO", "memory"], stop);
        if (long.TryParse(MasterCheckpointClient.FindField(memory.Text, "used_memory_dataset"), CultureInfo.InvariantCulture, out var bytes))
        {
            EstimatedBytes = bytes;
        }

        // Valkey needs REPLCONF version before it sends hash fields that expire. Redis answers with an error.
        _knowsVersions = !(await connection.CallAsync(["REPLCONF", "version", "9.0.0"], stop)).IsError;
        await connection.RequireAsync(["REPLCONF", "capa", "eof", "capa", "psync2", "capa", "stream-state", "capa", "observer"], stop);
        connection.Send("PSYNC", from?.ReplicationId ?? "?", $"{from?.Offset + 1 ?? -1}");
        connection.SilenceMaxMs = SnapshotSilenceMaxMs;
        var line = await ReadLineAsync(stop);
        (ReplicationId, SnapshotOffset) = line.Split(' ') switch
        {
            ["+FULLRESYNC", var id, var text] when TryParse(text, out var offset) => (id, offset),
            ["+CONTINUE", var id] when from is not null => (id, default(long?)),
            ["+CONTINUE"] when from is not null => (from.ReplicationId, null),
            _ => throw connection.Refusal("PSYNC", line.TrimStart('-')),
        };
    }

    public async Task KeepAliveAsync(CancellationToken stop)
    {
        var output = new OutputBuffer();
        while (true)
        {
            await loop.DelayAsync(KeepAliveMs, stop);
            if (_isStreaming)
            {
                Acknowledge();
                continue;
            }

            output.Write("\n"u8);
            connection.Send(output);
        }
    }

    /// <summary>Receives the master's RDB snapshot and passes it to the callback in chunks. Returns the snapshot's size in bytes.</summary>
    public async Task<long> ReadSnapshotAsync(Func<ReadOnlyMemory<byte>, ValueTask> write, CancellationToken stop)
    {
        var payload = await ReadLineAsync(stop) switch
        {
            ['$', 'E', 'O', 'F', ':', .. { Length: SnapshotEndDetector.MarkLength } mark] => SnapshotEndDetector.UntilMark(Encoding.Latin1.GetBytes(mark)),
            ['$', .. var text] when TryParse(text, out var length) => SnapshotEndDetector.OfLength(length),
            var line => throw new BackupException(BackupFailureKind.Unreachable, $"{connection.Address} has aborted its snapshot: {line}"),
        };
        while (!payload.IsComplete)
        {
            if (connection.Input.Count == 0)
            {
                await connection.ReceiveAsync(stop);
            }

            var used = payload.Take(connection.Input, _pieces);
            foreach (var piece in _pieces)
            {
                await write(((UpstreamLinkEffect.LoadSnapshotBytes)piece).Bytes);
            }

            _pieces.Clear();
            connection.Consume(used);
        }

        return payload.Read;
    }

    /// <summary>
    /// Starts receiving the replication stream, and turns off the read timeout because an idle or paused master may send nothing for a long time. From now on,
    /// only checkpoint requests reveal a dead connection.
    /// </summary>
    public void BeginStream()
    {
        _isStreaming = true;
        connection.SilenceMaxMs = long.MaxValue;

        // Report version 7.2.0, because Valkey's CLUSTER SETSLOT waits for every replica of version 8 or later. Add ACK to the same REPLCONF so that the master
        // sends no reply, which would break the replication connection.
        if (_knowsVersions)
        {
            connection.Send("REPLCONF", "version", "7.2.0", "ACK", "0");
        }
        else
        {
            Acknowledge();
        }
    }

    private void Acknowledge() => connection.Send("REPLCONF", "ACK", "0");

    /// <summary>Skips the empty lines that a master sends while it prepares a snapshot.</summary>
    private async Task<string> ReadLineAsync(CancellationToken stop)
    {
        while (true)
        {
            var end = connection.Input.AsSpan().IndexOf((byte)'\n');
            if ((end < 0 ? connection.Input.Count : end) > LineLengthMax)
            {
                throw new BackupException(BackupFailureKind.Unreachable, $"{connection.Address} has sent an unexpected reply to PSYNC");
            }

            if (end < 0)
            {
                await connection.ReceiveAsync(stop);
                continue;
            }

            var line = Encoding.Latin1.GetString(connection.Input.AsSpan(0, end)).TrimEnd('\r');
            connection.Consume(end + 1);
            if (line.Length > 0)
            {
                return line;
            }

            Preparing?.Invoke();
        }
    }

    private static bool TryParse(string text, out long number) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
